package dev.mainstay.sql.execute.store;

import dev.mainstay.statemachine.tuning.Thresholds;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Merges the sorted runs of a file. If there are too many to read at once, it first merges them
/// into longer runs, which it appends to the file.
final class RunMerge {

    private static final int WIDTH = Thresholds.of(64, 3);

    private final SpillFile file;
    private final Comparator<@Nullable Object[]> order;
    private final PriorityQueue<Run> heads;

    /// One run, with its current row.
    private record Run(int number, SpillFile.Reader rest, @Nullable Object[] row) {}

    /// @param bounds the offsets at which the runs begin and end. The list is updated when longer
    ///   runs replace them
    RunMerge(
            SpillFile file,
            List<Long> bounds,
            Comparator<@Nullable Object[]> order,
            Runnable check) {
        this.file = file;
        this.order = order;
        while (bounds.size() - 1 > WIDTH) {
            var longer = new ArrayList<Long>();
            longer.add(file.end());
            for (int from = 0; from < bounds.size() - 1; from += WIDTH) {
                var some = open(bounds, from, Math.min(from + WIDTH, bounds.size() - 1));
                for (var row = next(some); row != null; row = next(some)) {
                    check.run();
                    file.write(row);
                }
                longer.add(file.end());
            }
            bounds.clear();
            bounds.addAll(longer);
        }
        heads = open(bounds, 0, bounds.size() - 1);
    }

    private PriorityQueue<Run> open(List<Long> bounds, int from, int to) {
        // Runs are numbered by age, which keeps equal rows in the order in which they came.
        var opened =
                new PriorityQueue<Run>((a, b) -> {
                    int byRow = order.compare(a.row(), b.row());
                    return byRow != 0 ? byRow : Integer.compare(a.number(), b.number());
                });
        for (int i = from; i < to; i++) {
            advance(opened, i, file.read(bounds.get(i), bounds.get(i + 1)));
        }
        return opened;
    }

    private static void advance(PriorityQueue<Run> heads, int number, SpillFile.Reader rest) {
        var row = rest.next();
        if (row != null) {
            heads.add(new Run(number, rest, row));
        }
    }

    @Nullable Object @Nullable [] next() {
        return next(heads);
    }

    private static @Nullable Object @Nullable [] next(PriorityQueue<Run> heads) {
        var head = heads.poll();
        if (head == null) {
            return null;
        }
        advance(heads, head.number(), head.rest());
        return head.row();
    }
}
