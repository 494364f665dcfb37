package dev.mainstay.sql.execute.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowSorterTest {

    private static final Comparator<@Nullable Object[]> BY_NUMBER =
            (a, b) -> Integer.compare((Integer) a[0], (Integer) b[0]);

    @Test
    void sort_isStable_onTheHeapAndInFiles() {
        for (long limit : new long[] {Long.MAX_VALUE, 50_000, 1_000}) {
            assertThat(sorted(limit, -1)).as("limit %s", limit).isEqualTo(expected(20_000));
        }
    }

    @Test
    void top_givesTheFirstRows_evenIfTheyDoNotFit() {
        for (long limit : new long[] {Long.MAX_VALUE, 1_000}) {
            assertThat(sorted(limit, 100)).as("limit %s", limit).startsWith(first(100));
        }
        assertThat(sorted(Long.MAX_VALUE, 0)).isEmpty();
    }

    private static Integer[] first(int count) {
        return expected(count).toArray(new Integer[0]);
    }

    /// The second columns, which number the rows as they come.
    private static List<Integer> sorted(long limit, long top) {
        var found = new ArrayList<Integer>();
        try (var sorter = new RowSorter(BY_NUMBER, limit, top, () -> {})) {
            input().forEach(sorter::add);
            sorter.sort();
            for (var row = sorter.next(); row != null; row = sorter.next()) {
                found.add((Integer) row[1]);
            }
        }
        return found;
    }

    private static List<Integer> expected(int count) {
        return input().stream().sorted(BY_NUMBER).limit(count).map(r -> (Integer) r[1]).toList();
    }

    private static List<@Nullable Object[]> input() {
        var random = new Random(7);
        var rows = new ArrayList<@Nullable Object[]>();
        for (int i = 0; i < 20_000; i++) {
            rows.add(new Object[] {random.nextInt(5_000), i});
        }
        return rows;
    }
}
