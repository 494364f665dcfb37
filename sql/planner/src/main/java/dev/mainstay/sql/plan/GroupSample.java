package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.ExtendedStatistics.Kind;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Computes the distinct counts, the functional dependencies and the most common combinations of a
/// statistics object's keys from a sample. PostgreSQL's counterparts are `mvdistinct.c`,
/// `dependencies.c` and `mcv.c`.
final class GroupSample {
    /// The most common combinations that are kept, unless SET STATISTICS says otherwise.
    private static final int TARGET = 100;

    /// The greatest relative standard error of a frequency that is kept.
    private static final double ERROR_MAX = 0.2;

    /// @param position the key's position in a sampled row
    record Key(int position, PgType type) {}

    private final ExtendedStatistics object;
    private final List<Key> keys;
    private final List<TableSample.Sampled> sample;
    private final long rows;

    /// The sample, grouped by each subset of the keys. The index is the subset's bit mask.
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

    /// @param rows the number of the table's rows
    GroupSample(
            ExtendedStatistics object,
            List<Key> keys,
            List<TableSample.Sampled> sample,
            long rows) {
        this.keys = keys;
        this.sample = sample;
        this.object = object;
        this.rows = rows;
        groupings = new Grouping[1 << keys.size()];
        for (int i = 0; i < keys.size(); i++) {
            groupings[1 << i] = byValue(sample, keys.get(i).position(), keys.get(i).type());
        }
    }

    private Grouping grouping(int set) {
        if (groupings[set] == null) {
            Interrupts.check();
            int first = Integer.lowestOneBit(set);
            groupings[set] = grouping(set - first).refinedBy(groupings[first]);
        }
        return groupings[set];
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

    /// Returns the statistics of each subset of two or more keys.
    List<TableStatistics.Group> groups() {
        var groups = new ArrayList<TableStatistics.Group>();
        boolean isWanted = object.has(Kind.NDISTINCT) || object.has(Kind.DEPENDENCIES);
        for (int set = 1; isWanted && set < groupings.length; set++) {
            if (Integer.bitCount(set) == 1) {
                continue;
            }
            var members = new ArrayList<Integer>();
            var dependencies = new ArrayList<Double>();
            for (int rest = set; rest != 0; rest &= rest - 1) {
                members.add(Integer.numberOfTrailingZeros(rest));
                if (object.has(Kind.DEPENDENCIES)) {
                    dependencies.add(
                            degree(grouping(set - Integer.lowestOneBit(rest)), grouping(set)));
                }
            }
            double distinct = object.has(Kind.NDISTINCT) ? distinct(grouping(set)) : 0;
            groups.add(new TableStatistics.Group(members, distinct, dependencies));
        }
        return groups;
    }

    /// Returns the combinations that the sample has often enough to tell their frequency.
    ///
    /// @param textMax the most characters of their values together
    List<TableStatistics.Combination> common(int textMax) {
        if (!object.has(Kind.MCV)) {
            return List.of();
        }
        var all = grouping(groupings.length - 1);
        int[] sizes = all.sizes();
        double seen = sample.size();
        double unseen = Math.max(0, rows - seen);
        double least =
                unseen == 0
                        ? 0
                        : seen * unseen / (unseen + ERROR_MAX * ERROR_MAX * seen * (rows - 1));
        var met = new BitSet();
        var examples = new ArrayList<Integer>();
        for (int row = 0; row < seen; row++) {
            if (!met.get(all.numbers[row]) && sizes[all.numbers[row]] >= least && !isWide(row)) {
                met.set(all.numbers[row]);
                examples.add(row);
            }
        }
        examples.sort(
                Comparator.<Integer>comparingInt(row -> -sizes[all.numbers[row]])
                        .thenComparing(this::compare));
        var alone =
                IntStream.range(0, keys.size()).mapToObj(i -> groupings[1 << i].sizes()).toList();
        var common = new ArrayList<TableStatistics.Combination>();
        int length = 0;
        for (int row : examples) {
            var values = keys.stream().map(key -> text(row, key)).toList();
            length += values.stream().mapToInt(text -> 1 + text.orElse("").length()).sum();
            if (length > textMax
                    || common.size() == (object.target() < 0 ? TARGET : object.target())) {
                break;
            }
            double base = 1;
            for (int i = 0; i < keys.size(); i++) {
                base *= alone.get(i)[groupings[1 << i].numbers[row]] / seen;
            }
            common.add(
                    new TableStatistics.Combination(values, sizes[all.numbers[row]] / seen, base));
        }
        return common;
    }

    private @Nullable Object value(int row, Key key) {
        return sample.get(row).row()[key.position()];
    }

    private boolean isWide(int row) {
        return keys.stream().anyMatch(key -> value(row, key) instanceof TableSample.Wide);
    }

    private Optional<String> text(int row, Key key) {
        return Optional.ofNullable(value(row, key))
                .map(value -> key.type().codec().format(value, Formats.DEFAULT));
    }

    private int compare(int row, int other) {
        for (var key : keys) {
            var a = value(row, key);
            var b = value(other, key);
            int order =
                    a == null || b == null
                            ? Boolean.compare(a == null, b == null)
                            : key.type().codec().compare(a, b);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /// Returns the share of the rows whose group a further key does not split.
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
