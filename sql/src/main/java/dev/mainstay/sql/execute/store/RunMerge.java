package dev.mainstay.sql.execute.store;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges sorted runs of a file.
final class RunMerge {

    /// The most runs that are read at once.
    static final int WIDTH = Thresholds.of(64, 3);

    private final PriorityQueue<Run> heads;

    /// One run, with its current row.
    private record Run(int number, SpillFile.Reader rest, @Nullable Object[] row) {}

    /// @param bounds the offsets at which the runs begin and end
    RunMerge(SpillFile file, List<Long> bounds, Comparator<@Nullable Object[]> order) {
        // Runs are numbered by age, which keeps equal rows in the order in which they came.
        heads =
                new PriorityQueue<>((a, b) -> {
                    int byRow = order.compare(a.row(), b.row());
                    return byRow != 0 ? byRow : Integer.compare(a.number(), b.number());
                });
        for (int i = 0; i < bounds.size() - 1; i++) {
            advance(i, file.read(bounds.get(i), bounds.get(i + 1)));
        }
    }

    private void advance(int number, SpillFile.Reader rest) {
        var row = rest.next();
        if (row != null) {
            heads.add(new Run(number, rest, row));
        }
    }

    @Nullable Object @Nullable [] next() {
        var head = heads.poll();
        if (head == null) {
            return null;
        }
        advance(head.number(), head.rest());
        return head.row();
    }
}
