package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Interrupts;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// PostgreSQL's `qsort`, by Bentley and McIlroy. It is not stable, and `ts_rank` depends on which
/// of several equal elements it puts first.
record PostgresSort<T>(List<T> list, Comparator<T> order) {

    private static final int INSERTION_MAX = 6;
    private static final int ONE_MEDIAN_MAX = 40;

    /// Sorts the elements from `from` to before `to`, in place.
    void sort(int from, int to) {
        int start = from;
        int end = to;
        while (end - start > INSERTION_MAX) {
            if (isSorted(start, end)) {
                return;
            }
            Collections.swap(list, start, pivot(start, end - start));
            var sides = partition(start, end);
            // Only the smaller side takes stack.
            if (sides.less <= sides.greater) {
                sort(start, start + sides.less);
                start = end - sides.greater;
            } else {
                sort(end - sides.greater, end);
                end = start + sides.less;
            }
        }
        list.subList(start, end).sort(order);
    }

    /// How many elements at the start are less than the pivot, and how many at the end are greater.
    private record Sides(int less, int greater) {}

    /// Partitions around the first element. Equal elements collect at both ends, and then move to
    /// the middle.
    private Sides partition(int start, int end) {
        int lowEqual = start + 1;
        int low = lowEqual;
        int highEqual = end - 1;
        int high = highEqual;
        while (true) {
            for (int sign; low <= high && (sign = compare(low, start)) <= 0; low++) {
                if (sign == 0) {
                    Collections.swap(list, lowEqual++, low);
                }
            }
            for (int sign; low <= high && (sign = compare(high, start)) >= 0; high--) {
                if (sign == 0) {
                    Collections.swap(list, high, highEqual--);
                }
            }
            if (low > high) {
                break;
            }
            Collections.swap(list, low++, high--);
        }
        swapEnds(start, low, Math.min(lowEqual - start, low - lowEqual));
        swapEnds(low, end, Math.min(highEqual - high, end - highEqual - 1));
        return new Sides(low - lowEqual, highEqual - high);
    }

    private void swapEnds(int start, int end, int count) {
        for (int i = 0; i < count; i++) {
            Collections.swap(list, start + i, end - count + i);
        }
    }

    private boolean isSorted(int start, int end) {
        int at = start + 1;
        while (at < end && compare(at - 1, at) <= 0) {
            at++;
        }
        return at == end;
    }

    private int pivot(int start, int count) {
        int middle = start + count / 2;
        int last = start + count - 1;
        if (count <= ONE_MEDIAN_MAX) {
            return count == INSERTION_MAX + 1 ? middle : median(start, middle, last);
        }
        int step = count / 8;
        return median(
                median(start, start + step, start + 2 * step),
                median(middle - step, middle, middle + step),
                median(last - 2 * step, last - step, last));
    }

    private int median(int a, int b, int c) {
        if (compare(a, b) < 0) {
            return compare(b, c) < 0 ? b : compare(a, c) < 0 ? c : a;
        }
        return compare(b, c) > 0 ? b : compare(a, c) < 0 ? a : c;
    }

    private int compare(int a, int b) {
        Interrupts.check();
        return order.compare(list.get(a), list.get(b));
    }
}
