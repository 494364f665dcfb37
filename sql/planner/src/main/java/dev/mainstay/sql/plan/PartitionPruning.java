package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.PartitionHash;
import dev.mainstay.sql.partition.KeyOrder.Cut;
import dev.mainstay.sql.partition.PartitionMap;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.PartitionFilter;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Zone;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that may hold rows which pass a [PartitionFilter]. The planner does so with
/// constants, and the executor with all values. PostgreSQL's counterpart is `partprune.c`.
public final class PartitionPruning {
    /// Lists of values for several parts of a key are combined up to this many keys.
    private static final int COMBINATIONS_MAX = 10_000;

    /// The classes of SQLSTATE of a bad value: data exceptions, domain constraints, and PL/pgSQL.
    private static final List<String> VALUE_ERRORS = List.of("22", "23", "P0");

    private final PartitionMap map;
    private final Function<Expr, @Nullable Object> values;
    private final Zone zone;

    public PartitionPruning(PartitionMap map, Function<Expr, @Nullable Object> values, Zone zone) {
        this.map = map;
        this.values = values;
        this.zone = zone;
    }

    /// What the tests allow for one part of the key.
    private static final class Allowed {
        /// The only values that the part may have, or null.
        @Nullable List<Object> points;

        @Nullable End lower;
        @Nullable End upper;
        boolean isNull;
        boolean isNotNull;
    }

    private record End(Object value, boolean isInclusive) {}

    /// Returns the positions of the partitions in the map.
    public BitSet matching(PartitionFilter filter) {
        var found = filter.tests().isEmpty() ? all() : matching(filter.tests());
        for (var choice : filter.choices()) {
            var any = new BitSet();
            choice.forEach(alternative -> any.or(matching(alternative)));
            found.and(any);
        }
        return found;
    }

    /// Like [#matching], before a statement runs. Returns null if a value cannot be computed,
    /// because another condition may keep the step from running, as in `$1 <> 0 AND key = 10 / $1`.
    public @Nullable BitSet tryMatching(PartitionFilter filter) {
        try {
            return matching(filter);
        } catch (SqlException e) {
            if (VALUE_ERRORS.stream().noneMatch(e.state().code()::startsWith)) {
                throw e;
            }
            return null;
        }
    }

    private BitSet all() {
        var all = new BitSet();
        all.set(0, map.partitions().size());
        return all;
    }

    private BitSet matching(List<PartitionFilter.Test> tests) {
        Interrupts.check();
        var parts = Stream.generate(Allowed::new).limit(map.key().parts().size()).toList();
        tests.forEach(test -> restrict(test.part(), parts.get(test.part()), test.condition()));
        if (parts.stream()
                .anyMatch(part ->
                        (part.isNull && part.isNotNull)
                                || (part.points != null && part.points.isEmpty()))) {
            return new BitSet();
        }
        return map.key().strategy() == PartitionKey.Strategy.HASH ? hashed(parts) : ordered(parts);
    }

    private void restrict(int position, Allowed part, IndexCondition condition) {
        if (condition instanceof IndexCondition.NullTest(boolean isNot)) {
            part.isNull |= !isNot;
            part.isNotNull |= isNot;
        } else if (condition
                instanceof IndexCondition.Comparison(var strategy, var operand, boolean isAny)) {
            part.isNotNull = true;
            var value = values.apply(operand.value());
            if (value == null) {
                part.points = List.of();
            } else if (strategy == IndexCondition.Strategy.EQUAL
                    && IndexBoundValues.isExact(operand.type(), operand.columnType())) {
                var points =
                        points(
                                isAny ? ((PgArray) value).elements() : new Object[] {value},
                                operand);
                part.points =
                        part.points == null || points.size() < part.points.size()
                                ? points
                                : part.points;
            } else if (!isAny) {
                if (strategy.isLowerBound()) {
                    part.lower =
                            tighter(position, part.lower, end(value, operand, true, strategy), 1);
                }
                if (strategy.isUpperBound()) {
                    part.upper =
                            tighter(position, part.upper, end(value, operand, false, strategy), -1);
                }
            }
        }
    }

    private List<Object> points(@Nullable Object[] compared, IndexCondition.Operand operand) {
        var points = new ArrayList<Object>();
        for (var value : compared) {
            var nearest =
                    value == null
                            ? null
                            : IndexBoundValues.nearest(
                                    value, operand.type(), operand.columnType(), true, zone);
            if (nearest != null && nearest.order() == 0) {
                points.add(nearest.value());
            }
        }
        return points;
    }

    private End end(
            Object value,
            IndexCondition.Operand operand,
            boolean isLower,
            IndexCondition.Strategy strategy) {
        var nearest =
                IndexBoundValues.nearest(
                        value, operand.type(), operand.columnType(), isLower, zone);
        return new End(nearest.value(), nearest.isWithin(isLower, strategy.isInclusive()));
    }

    /// @param sign 1 for lower ends, -1 for upper ends
    private End tighter(int position, @Nullable End known, End other, int sign) {
        if (known == null) {
            return other;
        }
        int order = sign * Integer.signum(map.order().compare(position, other.value, known.value));
        return order > 0 || (order == 0 && !other.isInclusive) ? other : known;
    }

    private BitSet hashed(List<Allowed> parts) {
        List<@Nullable Object[]> keys =
                List.<@Nullable Object[]>of(new @Nullable Object[parts.size()]);
        for (int i = 0; i < parts.size(); i++) {
            var points = parts.get(i).points;
            if (parts.get(i).isNull) {
                continue;
            }
            if (points == null || isTooMany(keys.size(), points)) {
                return all();
            }
            var longer = new ArrayList<@Nullable Object[]>();
            for (@Nullable Object[] key : keys) {
                for (var point : points) {
                    longer.add(key.clone());
                    longer.getLast()[i] = point;
                }
            }
            keys = longer;
        }
        var found = new BitSet();
        keys.forEach(key -> add(map.find(key, PartitionHash::of), found));
        return found;
    }

    private static boolean isTooMany(int keys, List<Object> points) {
        return keys > 1 && (long) keys * points.size() > COMBINATIONS_MAX;
    }

    private static void add(int position, BitSet found) {
        Interrupts.check();
        if (position != PartitionMap.NONE) {
            found.set(position);
        }
    }

    private BitSet ordered(List<Allowed> parts) {
        var found = new BitSet();
        if (!parts.stream().allMatch(part -> part.isNotNull)) {
            add(map.nullPosition(), found);
        }
        if (parts.stream().anyMatch(part -> part.isNull)) {
            return found;
        }
        List<List<Object>> prefixes = List.of(List.of());
        var next = new Allowed();
        for (var part : parts) {
            var points = part.points;
            if (points == null || isTooMany(prefixes.size(), points)) {
                next = part;
                boundByPoints(parts.indexOf(part), part);
                break;
            }
            prefixes =
                    prefixes.stream()
                            .flatMap(
                                    prefix -> points.stream().map(point -> extended(prefix, point)))
                            .toList();
        }
        for (var prefix : prefixes) {
            Interrupts.check();
            map.addBetween(cut(prefix, next.lower, false), cut(prefix, next.upper, true), found);
        }
        return found;
    }

    /// Narrows a part's range to the least and the greatest of its listed values.
    private void boundByPoints(int position, Allowed part) {
        var points = part.points;
        if (points != null) {
            Comparator<Object> order = (a, b) -> map.order().compare(position, a, b);
            part.lower =
                    tighter(position, part.lower, new End(Collections.min(points, order), true), 1);
            part.upper =
                    tighter(
                            position,
                            part.upper,
                            new End(Collections.max(points, order), true),
                            -1);
        }
    }

    private static Cut cut(List<Object> prefix, @Nullable End end, boolean isUpper) {
        return end == null
                ? new Cut(prefix, isUpper)
                : new Cut(extended(prefix, end.value), isUpper == end.isInclusive);
    }

    private static List<Object> extended(List<Object> prefix, Object value) {
        var longer = new ArrayList<>(prefix);
        longer.add(value);
        return longer;
    }
}
