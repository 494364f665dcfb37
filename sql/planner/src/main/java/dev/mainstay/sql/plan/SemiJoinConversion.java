package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns top-level EXISTS, NOT EXISTS and IN conditions into semi-joins and anti-joins, like
/// PostgreSQL's `pull_up_sublinks`. NOT IN is no anti-join: it is not true once the subquery
/// returns a NULL.
final class SemiJoinConversion {

    private final QueryLevel level;
    private final JoinTreeBuilder builder;

    SemiJoinConversion(QueryLevel level, JoinTreeBuilder builder) {
        this.level = level;
        this.builder = builder;
    }

    /// Applies the condition to the tree, as joins where possible.
    JoinTree attach(JoinTree tree, NameScope scope, Expr condition, boolean isNullable) {
        var rest = new ArrayList<JoinTree.Condition>();
        var joined = joins(tree, scope, condition, isNullable, rest);
        return rest.isEmpty() ? joined : new JoinTree.Inner(List.of(joined), rest);
    }

    /// Applies the parts of the condition that become joins and reference only the tree, and adds
    /// the other parts to `rest`.
    JoinTree joins(
            JoinTree tree,
            NameScope scope,
            Expr condition,
            boolean isNullable,
            List<JoinTree.Condition> rest) {
        var joined = tree;
        for (var part : decisive(parts(condition, new ArrayList<>()))) {
            var join = mayJoin(part) ? join(joined, scope, part, true, isNullable) : null;

            if (join == null) {
                rest.add(new JoinTree.Condition(scope, part));
            } else {
                joined = join;
            }
        }
        return joined;
    }

    /// Reduces the conjuncts to FALSE if one is constantly false, so that the others cannot raise
    /// errors.
    private List<Expr> decisive(List<Expr> parts) {
        if (parts.size() > 1) {
            for (var part : parts) {
                if (Simplifier.isFalse(part)
                        || Simplifier.isFalse(level.planning.context.fold(part))) {
                    return List.of(Simplifier.FALSE);
                }
            }
        }
        return parts;
    }

    static List<Expr> parts(Expr condition, List<Expr> to) {
        if (condition instanceof Expr.Bool e && e.kind() == Expr.BoolKind.AND) {
            e.arguments().forEach(part -> parts(part, to));
        } else {
            to.add(condition);
        }
        return to;
    }

    /// The recheck of a locked row keeps a join's partner, but runs a subquery again, so the two
    /// can give different results. A level that locks rows therefore joins only the forms that
    /// PostgreSQL joins: a subquery alone, or under one NOT.
    private boolean mayJoin(Expr condition) {
        var query = level.scope.query;
        boolean isRechecked =
                !query.rowMarks.isEmpty()
                        || (query.command != Query.Command.SELECT
                                && query.command != Query.Command.INSERT);
        var bare =
                condition instanceof Expr.Bool e && e.kind() == Expr.BoolKind.NOT
                        ? e.arguments().getFirst()
                        : condition;
        return !isRechecked || bare instanceof Expr.SubLink;
    }

    /// Looks through NOT, `= true`, IS FALSE and their like, which query builders write.
    ///
    /// @param wanted the value that `condition` must have; NULL is neither value
    private @Nullable JoinTree join(
            JoinTree left, NameScope scope, Expr condition, boolean wanted, boolean isNullable) {
        return switch (condition) {
            case Expr.SubLink link when link.kind() == Expr.SubLinkKind.EXISTS ->
                    exists(left, scope, link.query(), !wanted, isNullable);
            case Expr.SubLink link when link.kind() == Expr.SubLinkKind.ANY && wanted ->
                    any(left, scope, link, isNullable);
            case Expr.Bool e when e.kind() == Expr.BoolKind.NOT ->
                    join(left, scope, e.arguments().getFirst(), !wanted, isNullable);
            case Expr.OperatorCall e
                    when e.kind() == OperatorForm.PLAIN
                            && e.operator() == Simplifier.BOOL_EQUAL
                            && e.arguments().getLast() instanceof Expr.Const known
                            && known.value() instanceof Boolean value ->
                    join(left, scope, e.arguments().getFirst(), value == wanted, isNullable);
            case Expr.BooleanTest(var argument, Boolean value, boolean isNot, _)
                    when value != null && wanted != isNot ->
                    join(left, scope, argument, value, isNullable);
            default -> null;
        };
    }

    private @Nullable JoinTree exists(
            JoinTree left, NameScope scope, Query query, boolean isNegated, boolean isNullable) {
        var where = query.where;
        if (where == null || query.from.isEmpty() || !isOnlyWhere(query)) {
            return null;
        }
        // The subquery's WHERE may reference the outer rows, but its FROM may not.
        var condition = new Query();
        condition.where = where;
        var seen = TableReferences.of(condition, scope);
        var from = new Query();
        from.range.addAll(query.range);
        from.from = query.from;
        if (seen.entries() == 0
                || seen.isVolatile()
                || TableReferences.of(from, scope).entries() != 0
                || !TableSets.contains(level.bits(left), seen.entries())
                || !level.wideJoins.reserve(WideJoins.tables(query.from))) {
            return null;
        }
        var inner = level.merge(query, scope);
        var right = builder.rightSide(inner, isNullable);
        var tree = attach(right, inner, where, isNullable);
        return tree instanceof JoinTree.Inner(var items, var conditions) && items.size() == 1
                ? join(isNegated, left, items.getFirst(), conditions)
                : join(isNegated, left, tree, List.of());
    }

    private static JoinTree join(
            boolean isNegated, JoinTree left, JoinTree right, List<JoinTree.Condition> conditions) {
        var kind = isNegated ? Query.JoinKind.ANTI : Query.JoinKind.SEMI;
        return new JoinTree.Outer(kind, left, right, conditions, false);
    }

    /// Returns whether FROM and WHERE alone decide if the query has a row. DISTINCT, ORDER BY and
    /// the select list do not matter, and neither does `LIMIT 1`.
    static boolean isOnlyWhere(Query query) {
        return existsByWhere(query) && query.ctes.isEmpty();
    }

    /// Like [#isOnlyWhere], but the query may have common table expressions.
    static boolean existsByWhere(Query query) {
        return query.command == Query.Command.SELECT
                && query.setOperation == null
                && !query.hasAggregates
                && !query.hasWindows
                && !query.hasSetReturning
                && query.groupingSets.isEmpty()
                && query.having == null
                && query.offset == null
                && (query.limit == null || isPositive(query.limit))
                && query.rowMarks.isEmpty();
    }

    private static boolean isPositive(Expr limit) {
        if (limit instanceof Expr.FunctionCall cast && cast.form() == Expr.Form.IMPLICIT_CAST) {
            return cast.arguments().size() == 1 && isPositive(cast.arguments().getFirst());
        }
        return limit instanceof Expr.Const known
                && known.value() instanceof Number count
                && count.longValue() > 0;
    }

    private @Nullable JoinTree any(
            JoinTree left, NameScope scope, Expr.SubLink link, boolean isNullable) {
        var test = link.test();
        if (test == null || TableReferences.of(link.query(), scope).entries() != 0) {
            return null;
        }
        var outside = TableReferences.of(test, scope);
        if (outside.entries() == 0
                || outside.isVolatile()
                || !TableSets.contains(level.bits(left), outside.entries())
                || !level.wideJoins.reserve(1)) {
            return null;
        }
        int entry = level.add(link.query().asSubquery("ANY_subquery"), scope);
        var right = builder.entry(entry, isNullable);
        var condition = new JoinTree.Condition(scope, compared(test, entry - scope.offset));
        return join(false, left, right, List.of(condition));
    }

    /// Rewrites the comparison of IN to read the subquery's columns from range entry `entry`.
    private static Expr compared(Expr test, int entry) {
        return test instanceof Expr.Param p && p.isExecution() && p.number() < 0
                ? new Expr.Var(entry, -p.number(), p.type(), p.typmod(), 0, 0)
                : ExprTree.map(test, child -> compared(child, entry));
    }
}
