package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.ExtendedStatistics.Kind;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/// Computes the distinct counts and the functional dependencies of a statistics object's plain
/// columns from a sample. PostgreSQL's counterparts are `mvdistinct.c` and `dependencies.c`.
final class GroupSample {
    private final ExtendedStatistics object;
    private final long rows;

    /// The sample, grouped by each subset of the columns. The index is the subset's bit mask.
    private final Grouping[] groupings;

    private static final class Grouping {
        /// The group of each sampled row, below `count`.
        final int[] numbers;

        final int count;

        Grouping(int[] numbers, int count) {
            this.numbers = numbers;
            this.count = count;
        }

        Grouping refinedBy(Grouping other) {
            var known = new HashMap<Long, Integer>();
            int[] refined = new int[numbers.length];
            for (int row = 0; row < refined.length; row++) {
                long pair = (long) numbers[row] * other.count + other.numbers[row];
                refined[row] = known.computeIfAbsent(pair, _ -> known.size());
            }
            return new Grouping(refined, known.size());
        }

        int[] sizes() {
            int[] sizes = new int[count];
            Arrays.stream(numbers).forEach(number -> sizes[number]++);
            return sizes;
        }
    }

    /// @param attributes the ascending attribute numbers of the sample's columns
    /// @param rows the number of the table's rows
    GroupSample(
            ExtendedStatistics object,
            List<PgType> types,
            int[] attributes,
            List<TableSample.Sampled> sample,
            long rows) {
        this.object = object;
        this.rows = rows;
        groupings = new Grouping[1 << object.columns().size()];
        for (int i = 0; i < object.columns().size(); i++) {
            int column = Arrays.binarySearch(attributes, object.columns().get(i));
            groupings[1 << i] = byValue(sample, column, types.get(column));
        }
    }

    /// NULL is a value, and each value that is too wide to be compared counts as unique.
    private static Grouping byValue(List<TableSample.Sampled> sample, int column, PgType type) {
        var known = new TreeMap<Object, Integer>(type.codec()::compare);
        int[] numbers = new int[sample.size()];
        int next = 1;
        for (int row = 0; row < numbers.length; row++) {
            var value = sample.get(row).row()[column];
            if (value != null) {
                var old = value instanceof TableSample.Wide ? null : known.putIfAbsent(value, next);
                numbers[row] = old == null ? next++ : old;
            }
        }
        return new Grouping(numbers, next);
    }

    /// Returns the statistics of each subset of two or more columns.
    List<TableStatistics.Group> statistics() {
        var groups = new ArrayList<TableStatistics.Group>();
        for (int set = 1; set < groupings.length; set++) {
            int first = Integer.lowestOneBit(set);
            if (set == first) {
                continue;
            }
            Interrupts.check();
            groupings[set] = groupings[set - first].refinedBy(groupings[first]);
            var columns = new ArrayList<Integer>();
            var dependencies = new ArrayList<Double>();
            for (int rest = set; rest != 0; rest &= rest - 1) {
                columns.add(object.columns().get(Integer.numberOfTrailingZeros(rest)));
                if (object.has(Kind.DEPENDENCIES)) {
                    dependencies.add(
                            degree(groupings[set - Integer.lowestOneBit(rest)], groupings[set]));
                }
            }
            double distinct = object.has(Kind.NDISTINCT) ? distinct(groupings[set]) : 0;
            groups.add(new TableStatistics.Group(object.oid(), columns, distinct, dependencies));
        }
        return groups;
    }

    /// Returns the share of the rows whose group a further column does not split.
    private static double degree(Grouping coarse, Grouping fine) {
        int[] before = coarse.sizes();
        int[] after = fine.sizes();
        int whole = 0;
        for (int row = 0; row < fine.numbers.length; row++) {
            whole += before[coarse.numbers[row]] == after[fine.numbers[row]] ? 1 : 0;
        }
        return (double) whole / fine.numbers.length;
    }

    /// Applies the Haas-Stokes estimator, as [ColumnSample] does.
    private double distinct(Grouping grouping) {
        double seen = grouping.numbers.length;
        double all = Math.max(seen, (double) rows);
        long once = Arrays.stream(grouping.sizes()).filter(size -> size == 1).count();
        double estimate = Math.min(all, seen * grouping.count / (seen - once + once * seen / all));
        return estimate > 0.1 * all ? -estimate / all : estimate;
    }
}
