package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the ways to merge two relations: which paths to read, in which order, and at what cost.
/// PostgreSQL's counterparts are `sort_inner_and_outer` and `generate_mergejoin_paths`.
///
/// A merge always compares all equalities of the join. With only some of them, a wrong estimate of
/// their duplicates would make the join quadratic.
final class MergeJoinPaths {
    /// The share of both inputs that is assumed to be skipped before the first match, because their
    /// keys may begin far apart. A nested loop has no such risk, so it wins under a small LIMIT.
    private static final double SKIPPED_SHARE = 0.1;

    private static final List<Integer> INTEGERS_BY_WIDTH = List.of(Oids.INT2, Oids.INT4, Oids.INT8);

    /// The inputs of one merge join. The costs leave out those of the join's output rows.
    record Merge(Path left, Path right, List<Path.MergeKey> keys, double startup, double total) {}

    private final SortOrders orders;
    private final Costs costs;

    MergeJoinPaths(QueryLevel level) {
        this.orders = level.orders;
        this.costs = level.planning.costs;
    }

    /// Returns whether a comparison is an equality whose operands have a common sort order.
    static boolean isMergeable(Clause clause) {
        var operator = BuiltInOperators.get(((Expr.OperatorCall) clause.expression).operator());
        int left = clause.operand(0).type();
        int right = clause.operand(1).type();
        // The elements of arrays and the fields of rows may have an equality but no order.
        return operator.name().equals("=")
                && OperatorFamilies.equalityFamily(operator.oid()) != 0
                && operator.left() != Oids.ANYARRAY
                && operator.left() != Oids.RECORD
                && (left == right
                        ? operator.left() == operator.right()
                        : INTEGERS_BY_WIDTH.contains(left) && INTEGERS_BY_WIDTH.contains(right));
    }

    /// @param equalities the join's conditions that could be hash keys
    List<Merge> find(JoinRelation left, JoinRelation right, List<Clause> equalities) {
        var outer = left.cheapest();
        var inner = right.cheapest();
        if (outer == null
                || inner == null
                || !equalities.stream().allMatch(MergeJoinPaths::isMergeable)) {
            return List.of();
        }
        var keys = equalities.stream().map(clause -> key(clause, left.tables)).toList();
        var merges = new ArrayList<Merge>();
        for (var path : left.paths) {
            var arranged = path.requiredOuter() == 0 ? arranged(keys, path.order()) : null;
            if (arranged != null) {
                add(merges, path, right, inner, arranged);
            }
        }
        if (merges.isEmpty() || !costs.isEnabled("enable_hashjoin")) {
            add(
                    merges,
                    sorted(outer, keys.stream().map(Path.MergeKey::left).toList()),
                    right,
                    inner,
                    keys);
        }
        return merges;
    }

    private static Path.MergeKey key(Clause clause, long left) {
        int side = TableSets.contains(left, clause.left) ? 0 : 1;
        return new Path.MergeKey(clause, ascending(clause, side), ascending(clause, 1 - side));
    }

    /// Returns the sort key of an operand. The narrower of two integers is widened, so that the
    /// executor compares values of one type.
    private static Expr.SortKey ascending(Clause clause, int side) {
        var operand = clause.operand(side);
        int other = clause.operand(1 - side).type();
        boolean isNarrower =
                INTEGERS_BY_WIDTH.indexOf(operand.type()) < INTEGERS_BY_WIDTH.indexOf(other);
        int written = ((Expr.OperatorCall) clause.expression).operator();
        int equality = OperatorFamilies.sameType(written, (side == 0) != isNarrower);
        int type = BuiltInOperators.get(equality).left();
        int less =
                OperatorFamilies.operator(
                        OperatorFamilies.equalityFamily(equality),
                        type,
                        type,
                        OperatorFamilies.LESS);
        return new Expr.SortKey(
                isNarrower ? ImplicitConversion.convert(operand, other, -1) : operand,
                less,
                equality,
                false,
                false);
    }

    /// Puts the keys into the sequence and directions of the left side's order. Returns null if
    /// that order does not cover them all.
    private @Nullable List<Path.MergeKey> arranged(
            List<Path.MergeKey> keys, List<Path.Order> order) {
        if (order.isEmpty()) {
            return null;
        }
        var arranged = new ArrayList<Path.MergeKey>();
        var rest = new ArrayList<>(keys);
        for (var sorted : order) {
            for (var key : keys) {
                if (orders.canonical(key.left().expression()).equals(sorted.expression())
                        && rest.remove(key)) {
                    arranged.add(
                            new Path.MergeKey(
                                    key.clause(),
                                    SortOrders.directed(key.left(), sorted),
                                    SortOrders.directed(key.right(), sorted)));
                }
            }
        }
        arranged.addAll(rest);
        var needed = orders.of(arranged.stream().map(Path.MergeKey::left).toList());
        return SortOrders.satisfies(order, needed) ? arranged : null;
    }

    private void add(
            List<Merge> merges,
            Path left,
            JoinRelation right,
            Path cheapest,
            List<Path.MergeKey> keys) {
        var sortKeys = keys.stream().map(Path.MergeKey::right).toList();
        var needed = orders.of(sortKeys);
        for (var path : right.paths) {
            if (path.requiredOuter() == 0 && SortOrders.satisfies(path.order(), needed)) {
                merges.add(merge(left, path, keys));
            }
        }
        if (!SortOrders.satisfies(cheapest.order(), needed)) {
            merges.add(merge(left, sorted(cheapest, sortKeys), keys));
        }
    }

    private Path sorted(Path input, List<Expr.SortKey> keys) {
        var needed = orders.of(keys);
        return SortOrders.satisfies(input.order(), needed)
                ? input
                : new Path.Sorted(
                        input, orders.significant(keys), costs.sorted(input.cost(), null), needed);
    }

    private static Merge merge(Path left, Path right, List<Path.MergeKey> keys) {
        var a = left.cost();
        var b = right.cost();
        double compared = (a.rows() + b.rows()) * Costs.OPERATOR * keys.size();
        double startup = Costs.fraction(a, SKIPPED_SHARE) + Costs.fraction(b, SKIPPED_SHARE);
        return new Merge(left, right, keys, startup, a.total() + b.total() + compared);
    }
}
