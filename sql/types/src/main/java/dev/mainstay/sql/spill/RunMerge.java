package dev.mainstay.sql.spill;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges sorted runs into one sorted sequence. Of equal entries, the one from the earlier run
/// comes first. Belongs to one thread.
public final class RunMerge<T> {

    /// Reads the entries of one run in order.
    public interface Run<T> {

        /// Returns the next entry, which may be the last one's object again, or null at the end.
        @Nullable T next();
    }

    /// A run with its current entry.
    private static final class Head<T> {
        final int number;
        final Run<T> rest;
        T entry;

        Head(int number, Run<T> rest, T entry) {
            this.number = number;
            this.rest = rest;
            this.entry = entry;
        }
    }

    private final Comparator<T> order;

    /// A binary heap of the runs that have not ended. Unlike a `PriorityQueue`, it lets the top
    /// change in place, which is cheap while one run supplies entry after entry.
    private final List<Head<T>> heap = new ArrayList<>();

    /// The run of the entry that was returned last.
    private @Nullable Head<T> top;

    /// The best of the other runs, if it is known.
    private @Nullable Head<T> rival;

    public RunMerge(List<? extends Run<T>> runs, Comparator<T> order) {
        this.order = order;
        for (var run : runs) {
            var first = run.next();
            if (first != null) {
                heap.add(new Head<>(heap.size(), run, first));
            }
        }
        // A sorted list is a heap.
        heap.sort((a, b) -> order.compare(a.entry, b.entry));
    }

    /// Returns the next entry, or null at the end. The entry's run advances only in the next call.
    public @Nullable T next() {
        if (top != null) {
            var entry = top.rest.next();
            if (entry != null) {
                top.entry = entry;
                if (rival != null && isBefore(top, rival)) {
                    return entry;
                }
                replaceTop(top);
            } else if (heap.size() > 1) {
                replaceTop(heap.removeLast());
            } else {
                heap.clear();
            }
        }
        top = heap.isEmpty() ? null : heap.getFirst();
        return top == null ? null : top.entry;
    }

    private void replaceTop(Head<T> head) {
        rival = null;
        int at = 0;
        for (int child = 1; child < heap.size(); child = 2 * at + 1) {
            if (child + 1 < heap.size() && isBefore(heap.get(child + 1), heap.get(child))) {
                child++;
            }
            if (isBefore(head, heap.get(child))) {
                rival = at == 0 ? heap.get(child) : null;
                break;
            }
            heap.set(at, heap.get(child));
            at = child;
        }
        heap.set(at, head);
    }

    private boolean isBefore(Head<T> a, Head<T> b) {
        int byEntry = order.compare(a.entry, b.entry);
        return byEntry != 0 ? byEntry < 0 : a.number < b.number;
    }
}
