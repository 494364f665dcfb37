package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Copies a filter on the USING column of a FULL JOIN to both sides. That column is `COALESCE(a,
/// b)` of a join on `a = b`, so two partners pass or fail a comparison together. The filter also
/// stays where it was written. PostgreSQL's `reconsider_full_join_clause` does this for equalities.
final class FullJoinFilters {

    private final QueryLevel level;

    FullJoinFilters(QueryLevel level) {
        this.level = level;
    }

    /// @param above conditions that a row must meet to matter for the result
    JoinTree apply(JoinTree tree, List<Expr> above) {
        if (!hasFullJoin(tree)) {
            return tree;
        }
        var known = within(tree, above);
        return switch (tree) {
            case JoinTree.Leaf leaf -> leaf;
            case JoinTree.Inner(var items, var conditions) -> {
                var all = withImplied(known, conditions);
                yield new JoinTree.Inner(
                        items.stream().map(item -> apply(item, all)).toList(), conditions);
            }
            case JoinTree.Outer join when join.kind() == Query.JoinKind.FULL ->
                    join.withSides(
                            filtered(join, join.left(), known),
                            filtered(join, join.right(), known));
            case JoinTree.Outer join ->
                    join.withSides(
                            apply(join.left(), known),
                            apply(
                                    join.right(),
                                    withImplied(within(join.left(), known), join.conditions())));
        };
    }

    private static boolean hasFullJoin(JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf _ -> false;
            case JoinTree.Inner inner ->
                    inner.items().stream().anyMatch(FullJoinFilters::hasFullJoin);
            case JoinTree.Outer join ->
                    join.kind() == Query.JoinKind.FULL
                            || hasFullJoin(join.left())
                            || hasFullJoin(join.right());
        };
    }

    private List<Expr> within(JoinTree tree, List<Expr> conditions) {
        long tables = level.bits(tree);
        return conditions.stream()
                .filter(one -> TableSets.contains(tables, level.bits(one)))
                .toList();
    }

    /// Returns all conditions, and the filters that follow from them as `b < 5` follows from `a = b
    /// AND a < 5`.
    private List<Expr> withImplied(List<Expr> known, List<JoinTree.Condition> own) {
        var all = new LinkedHashSet<>(known);
        all.addAll(JoinTree.parts(own));
        for (var equality : equalities(List.copyOf(all))) {
            for (var sides : List.of(equality.arguments(), equality.arguments().reversed())) {
                for (var filter : List.copyOf(all)) {
                    all.add(
                            implied(
                                    filter,
                                    (operator, key) ->
                                            agrees(operator, equality)
                                                            && bare(key)
                                                                    .equals(bare(sides.getFirst()))
                                                    ? converted(sides.getLast(), key.type())
                                                    : null));
                }
            }
        }
        return List.copyOf(all);
    }

    private static List<Expr.OperatorCall> equalities(List<Expr> conditions) {
        var found = new ArrayList<Expr.OperatorCall>();
        for (var condition : conditions) {
            if (condition instanceof Expr.OperatorCall call
                    && call.kind() == OperatorForm.PLAIN
                    && OperatorFamilies.isTransitive(call.operator())
                    && call.arguments().stream().allMatch(FullJoinFilters::isKey)) {
                found.add(call);
            }
        }
        return found;
    }

    /// Returns whether the expression cannot fail, and is NULL where an outer join nulls its
    /// tables.
    private static boolean isKey(Expr expression) {
        var key = bare(expression);
        return key instanceof Expr.Var
                || (key instanceof Expr.Coalesce merged
                        && merged.arguments().stream().allMatch(FullJoinFilters::isKey));
    }

    private JoinTree filtered(JoinTree.Outer join, JoinTree side, List<Expr> known) {
        var equalities =
                equalities(JoinTree.parts(join.conditions())).stream()
                        .filter(one ->
                                new Clause(level, one, 0, 0, 0, null)
                                        .joins(level.bits(join.left()), level.bits(join.right())))
                        .toList();
        var filters = new LinkedHashSet<Expr>();
        for (var filter : known) {
            filters.addAll(
                    Simplifier.conjuncts(
                            implied(
                                    filter,
                                    (operator, key) ->
                                            keyOfSide(
                                                    operator, key, equalities, level.bits(side)))));
        }
        return apply(
                filters.isEmpty()
                        ? side
                        : new JoinTree.Inner(
                                List.of(side),
                                List.of(
                                        JoinTree.Condition.ready(
                                                level.scope, List.copyOf(filters)))),
                List.of());
    }

    /// Returns a side's part of a merged column, or null if `key` is no merged column.
    private @Nullable Expr keyOfSide(
            int operator, Expr key, List<Expr.OperatorCall> equalities, long side) {
        var placeholder =
                bare(key) instanceof Expr.Var column ? level.placeholder(column.entry()) : null;
        if (bare(placeholder == null ? key : placeholder.expression())
                instanceof Expr.Coalesce merged) {
            var parts = ExprTree.map(merged.arguments(), FullJoinFilters::bare);
            for (var equality : equalities) {
                var sides = ExprTree.map(equality.arguments(), FullJoinFilters::bare);
                if (agrees(operator, equality)
                        && (parts.equals(sides) || parts.equals(sides.reversed()))) {
                    return converted(
                            parts.get(
                                    TableSets.contains(side, level.bits(parts.getFirst())) ? 0 : 1),
                            key.type());
                }
            }
        }
        return null;
    }

    /// Returns a filter's comparisons with other keys, and TRUE in place of all its other parts.
    ///
    /// @param replace maps an operator and its key to the new key, or to null
    private Expr implied(Expr filter, BiFunction<Integer, Expr, @Nullable Expr> replace) {
        if (filter instanceof Expr.Bool bool && bool.kind() != Expr.BoolKind.NOT) {
            var parts = ExprTree.map(bool.arguments(), part -> implied(part, replace));
            return bool.kind() == Expr.BoolKind.AND
                    ? Simplifier.conjunction(parts)
                    : Simplifier.disjunction(parts);
        }
        if (filter instanceof Expr.ScalarArrayCall call && !call.isAll() && isFixed(call.array())) {
            var key = replace.apply(call.operator(), call.scalar());
            return key == null
                    ? Simplifier.TRUE
                    : new Expr.ScalarArrayCall(
                            call.operator(), call.function(), false, key, call.array(), 0);
        }
        if (filter instanceof Expr.OperatorCall written
                && written.kind() == OperatorForm.PLAIN
                && written.arguments().size() == 2) {
            var call =
                    isFixed(written.arguments().getLast())
                            ? written
                            : OperatorFamilies.commuted(written);
            if (call != null && isFixed(call.arguments().getLast())) {
                var key = replace.apply(call.operator(), call.arguments().getFirst());
                return key == null
                        ? Simplifier.TRUE
                        : call.withArguments(List.of(key, call.arguments().getLast()));
            }
        }
        return Simplifier.TRUE;
    }

    private boolean isFixed(Expr value) {
        return level.bits(value) == 0 && PushedCondition.canPush(value);
    }

    /// Returns whether a comparison has one result for all values that the equality finds equal.
    private static boolean agrees(int operator, Expr.OperatorCall equality) {
        int equal = equality.operator();
        boolean isBytewise =
                CollatedOperators.isDeterministic(equal)
                        && BuiltInOperators.get(equal).left() != Oids.CITEXT;
        return (isBytewise
                        || CollatedOperators.collator(equal)
                                .equals(CollatedOperators.collator(operator)))
                && OperatorFamilies.of(CollatedOperators.plain(equal)).stream()
                        .anyMatch(member ->
                                OperatorFamilies.strategy(
                                                CollatedOperators.plain(operator), member.family())
                                        != 0);
    }

    /// Strips the casts that keep the value.
    private static Expr bare(Expr expression) {
        var inner = Simplifier.withoutRelabel(expression);
        return inner instanceof Expr.FunctionCall call
                        && call.arguments().size() == 1
                        && widening(call.arguments().getFirst().type(), call.type())
                                == call.function()
                ? bare(call.arguments().getFirst())
                : inner;
    }

    /// Returns the function that casts an integer to a wider one, or 0 for other types.
    private static int widening(int from, int to) {
        var cast =
                Oids.isInteger(from) && Oids.isInteger(to) && (from == Oids.INT2 || to == Oids.INT8)
                        ? BuiltInCasts.of(from, to)
                        : null;
        return cast == null ? 0 : cast.function();
    }

    /// Returns null if the conversion could fail or change the value.
    private @Nullable Expr converted(Expr key, int type) {
        var catalog = level.planning.context.catalog();
        int from = baseType(key.type(), catalog);
        int to = baseType(type, catalog);
        var value = ImplicitConversion.convert(key, from, -1);
        return from == to || widening(from, to) != 0 || (from == Oids.VARCHAR && to == Oids.TEXT)
                ? ImplicitConversion.convert(value, to, -1)
                : null;
    }

    private static int baseType(int type, CatalogView catalog) {
        return Objects.requireNonNull(catalog.type(type))
                .baseType(oid -> Objects.requireNonNull(catalog.type(oid)))
                .oid();
    }
}
