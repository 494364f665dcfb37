package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.spill.RunMerge;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stable sort: on the heap while the rows fit, else an external merge sort. PostgreSQL's
/// counterpart is `tuplesort.c`.
public final class RowSorter implements AutoCloseable {

    private static final int FIRST_SIZE = 64;
    private static final long NO_TOP = Long.MAX_VALUE;

    /// The most runs that are read at once.
    private static final int MERGE_WIDTH = Thresholds.of(64, 3);

    private final Comparator<@Nullable Object[]> order;
    private final long limit;
    private final WorkArea area;
    private final Runnable check;
    private long top;
    private @Nullable Object[][] rows = new @Nullable Object[FIRST_SIZE][];
    private int size;
    private long bytes;
    private long peak;

    /// In a top-N sort, rows that do not sort before this one are dropped.
    private @Nullable Object @Nullable [] last;

    private @Nullable SpillFile file;
    private final List<Long> runs = new ArrayList<>();
    private @Nullable RunMerge<@Nullable Object[]> merge;
    private int at;

    /// @param limit the heap bytes to use before spilling
    /// @param top how many leading rows are needed; negative for all
    /// @param check called regularly, and throws to cancel the sort
    public RowSorter(Comparator<@Nullable Object[]> order, long limit, long top, Runnable check) {
        this.order = order;
        this.limit = limit;
        area = new WorkArea(limit);
        this.top = top < 0 || top > Integer.MAX_VALUE / 4 ? NO_TOP : top;
        this.check = check;
    }

    /// Adds a copy of the row.
    public void add(@Nullable Object[] row) {
        if (top != NO_TOP && isTooMany(row)) {
            return;
        }
        if (size == rows.length) {
            rows = Arrays.copyOf(rows, size * 2);
        }
        var copy = row.clone();
        rows[size++] = copy;
        bytes += ValueSize.of(copy);
        if (area.isExceededBy(bytes)) {
            spill();
        }
    }

    private boolean isTooMany(@Nullable Object[] row) {
        if (top == 0 || (last != null && order.compare(row, last) >= 0)) {
            return true;
        }
        if (size >= 2 * top && size >= FIRST_SIZE) {
            keepTop();
        }
        return false;
    }

    private void keepTop() {
        sortRows();
        int kept = (int) Math.min(top, size);
        Arrays.fill(rows, kept, size, null);
        size = kept;
        last = rows[kept - 1];
        bytes = 0;
        for (int i = 0; i < size; i++) {
            bytes += ValueSize.of(rows[i]);
        }
    }

    private void sortRows() {
        check.run();
        Arrays.sort(rows, 0, size, order);
    }

    private void spill() {
        peak = Math.max(peak, bytes);
        if (top != NO_TOP && size > top) {
            keepTop();
            if (bytes <= limit / 2) {
                return;
            }
        }
        writeRun();
    }

    private void writeRun() {
        sortRows();
        if (file == null) {
            file = new SpillFile();
            runs.add(0L);
        }
        for (int i = 0; i < size; i++) {
            file.write(rows[i]);
        }
        runs.add(file.end());
        rows = new @Nullable Object[FIRST_SIZE][];
        size = 0;
        bytes = 0;
    }

    /// Sorts the added rows, after which [#next] returns them.
    public void sort() {
        peak = Math.max(peak, bytes);
        if (file != null && size > 0) {
            writeRun();
        }
        if (file == null) {
            sortRows();
        }
        while (file != null && runs.size() - 1 > MERGE_WIDTH) {
            lengthenRuns(file);
        }
        rewind();
    }

    /// Merges the runs into fewer runs of a new file, so that a sort never needs more disk space
    /// than twice its rows.
    private void lengthenRuns(SpillFile old) {
        var bounds = List.copyOf(runs);
        file = new SpillFile();
        runs.subList(1, runs.size()).clear();
        try (old) {
            for (int from = 0; from < bounds.size() - 1; from += MERGE_WIDTH) {
                int to = Math.min(from + MERGE_WIDTH + 1, bounds.size());
                var some = merge(old, bounds.subList(from, to));
                for (var row = some.next(); row != null; row = some.next()) {
                    check.run();
                    file.write(row);
                }
                runs.add(file.end());
            }
        }
    }

    /// Merges the runs that begin and end at these offsets.
    private RunMerge<@Nullable Object[]> merge(SpillFile from, List<Long> bounds) {
        var readers = new ArrayList<SpillFile.Reader>();
        for (int i = 1; i < bounds.size(); i++) {
            readers.add(from.read(bounds.get(i - 1), bounds.get(i)));
        }
        return new RunMerge<>(readers, order);
    }

    public void rewind() {
        at = 0;
        if (file != null) {
            merge = merge(file, runs);
        }
    }

    /// Returns the next row in order, or null.
    public @Nullable Object @Nullable [] next() {
        if (merge != null) {
            return merge.next();
        }
        return at < size ? rows[at++] : null;
    }

    public boolean isOnDisk() {
        return file != null;
    }

    /// Returns the current size on the heap.
    public long heapBytes() {
        return bytes;
    }

    /// Returns the peak size, on disk or on the heap.
    public long bytes() {
        return file == null ? peak : file.end();
    }

    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
        rows = new @Nullable Object[0][];
        size = 0;
        merge = null;
    }
}
