package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/// Compares the sort orders of one query level. Expressions that are equal in every row sort alike,
/// and a constant needs no sorting. PostgreSQL's counterpart is `pathkeys.c`.
final class SortOrders {
    /// The casts from an integer type to a wider one.
    private static final Set<Integer> WIDENING_FUNCTIONS = Set.of(313, 481, 754);

    private final Map<Expr, Expr> representatives = new HashMap<>();

    /// Records the equalities that hold for all rows of the level's FROM and WHERE.
    void equate(EquivalenceClasses classes) {
        for (var known : classes.all()) {
            if (known.region == 0) {
                var first = Objects.requireNonNullElse(known.constant(), known.members.getFirst());
                for (var member : known.members) {
                    representatives.putIfAbsent(
                            bare(member.expression()), bare(first.expression()));
                }
            }
        }
    }

    /// Returns the expression that stands for all those that sort like this one.
    Expr canonical(Expr expression) {
        var bare = bare(expression);
        return representatives.getOrDefault(bare, bare);
    }

    /// Removes the casts that change neither order nor equality.
    private static Expr bare(Expr expression) {
        return switch (expression) {
            case Expr.Relabel cast when isText(cast.type()) && isText(cast.argument().type()) ->
                    bare(cast.argument());
            // The argument is a domain, unless it is a `citext`. Only a cast to `char(n)` would
            // make its values more equal.
            case Expr.Relabel cast
                    when cast.argument().type() >= Oids.FIRST_USER_OID
                            && cast.argument().type() != Oids.CITEXT
                            && cast.type() != Oids.BPCHAR ->
                    bare(cast.argument());
            case Expr.FunctionCall cast when WIDENING_FUNCTIONS.contains(cast.function()) ->
                    bare(cast.arguments().getFirst());
            default -> expression;
        };
    }

    private static boolean isText(int type) {
        return type == Oids.TEXT || type == Oids.VARCHAR;
    }

    /// Returns whether the expression has the same value in all rows of one run.
    static boolean isConstant(Expr expression) {
        return !ExprTree.contains(
                        expression,
                        part ->
                                part instanceof Expr.Var
                                        || part instanceof Expr.Slot
                                        || part instanceof Expr.AggregateCall
                                        || part instanceof Expr.WindowCall
                                        || part instanceof Expr.Grouping)
                && !PlanDraft.hasSet(expression)
                && !VolatilityCheck.isVolatile(expression);
    }

    Path.Order of(Expr.SortKey key) {
        var members = OperatorFamilies.of(key.operator());
        int family = members.isEmpty() ? 0 : members.getLast().family();
        return new Path.Order(
                canonical(key.expression()), family, key.isDescending(), key.areNullsFirst());
    }

    /// Converts the [#significant] keys.
    List<Path.Order> of(List<Expr.SortKey> keys) {
        return significant(keys).stream().map(this::of).toList();
    }

    /// Drops the keys that are constant or repeated.
    List<Expr.SortKey> significant(List<Expr.SortKey> keys) {
        var seen = new HashSet<Object>();
        return keys.stream()
                .filter(key -> isNew(canonical(key.expression()), key.operator(), seen))
                .toList();
    }

    /// Makes the keys of an order canonical, and drops those that are constant or repeated.
    List<Path.Order> normalized(List<Path.Order> order) {
        var seen = new HashSet<Object>();
        return order.stream()
                .map(key -> key.on(canonical(key.expression())))
                .filter(key -> isNew(key.expression(), key.family(), seen))
                .toList();
    }

    private static boolean isNew(Expr canonical, int order, Set<Object> seen) {
        return !isConstant(canonical) && isUnseen(canonical, order, seen);
    }

    /// Records a key, and returns false if an earlier key makes it redundant.
    ///
    /// @param order an operator or a family. A nondeterministic one leaves ties for a later key on
    ///   the same expression
    static boolean isUnseen(Expr key, int order, Set<Object> seen) {
        return !seen.contains(key)
                && seen.add(CollatedOperators.isDeterministic(order) ? key : List.of(key, order));
    }

    /// Returns the canonical expressions of the significant keys.
    Set<Expr> expressions(List<Expr.SortKey> keys) {
        var expressions = new HashSet<Expr>();
        of(keys).forEach(key -> expressions.add(key.expression()));
        return expressions;
    }

    /// Returns the position of a column that sorts like the expression, or -1.
    int position(List<Expr> columns, Expr expression) {
        var wanted = canonical(expression);
        for (int i = 0; i < columns.size(); i++) {
            if (canonical(columns.get(i)).equals(wanted)) {
                return i;
            }
        }
        return -1;
    }

    /// Translates orders for the subquery that supplies `columns`: each key becomes the [Expr.Slot]
    /// of its column. An order ends before its first key that is no such column.
    List<List<Expr.SortKey>> bySlots(List<List<Expr.SortKey>> orders, List<Expr> columns) {
        var translated = new LinkedHashSet<List<Expr.SortKey>>();
        for (var order : orders) {
            var keys = new ArrayList<Expr.SortKey>();
            for (var key : significant(order)) {
                int position = position(columns, key.expression());
                if (position < 0) {
                    break;
                }
                var column = columns.get(position);
                keys.add(
                        key.withExpression(
                                new Expr.Slot(0, position, column.type(), column.typmod())));
            }
            if (!keys.isEmpty()) {
                translated.add(keys);
            }
        }
        return List.copyOf(translated);
    }

    /// Replaces the slots of an order from [#bySlots] by these columns.
    static List<Expr.SortKey> byColumns(List<Expr.SortKey> order, List<Expr> columns) {
        return order.stream()
                .map(key ->
                        key.withExpression(columns.get(((Expr.Slot) key.expression()).column())))
                .toList();
    }

    /// Returns the key with the direction of `order`.
    static Expr.SortKey directed(Expr.SortKey key, Path.Order order) {
        int operator =
                key.isDescending() == order.isDescending()
                        ? key.operator()
                        : BuiltInOperators.get(key.operator()).commutator();
        return new Expr.SortKey(
                key.expression(),
                operator,
                key.equality(),
                order.isDescending(),
                order.areNullsFirst());
    }

    /// Takes over the result of a subquery, whose own orders are `inner`, under the names
    /// `columns`.
    PlanDraft adopt(PlanDraft result, SortOrders inner, List<Expr> columns) {
        var order = new ArrayList<Path.Order>();
        for (var key : result.order()) {
            int position = inner.position(result.layout().columns(), key.expression());
            if (position < 0) {
                break;
            }
            order.add(key.on(columns.get(position)));
        }
        return new PlanDraft(result.plan(), new RowLayout(columns), normalized(order));
    }

    static List<Path.Order> reversed(List<Path.Order> order) {
        return order.stream()
                .map(key ->
                        new Path.Order(
                                key.expression(),
                                key.family(),
                                !key.isDescending(),
                                !key.areNullsFirst()))
                .toList();
    }

    /// Returns how many leading keys the two orders have in common.
    static int shared(List<Path.Order> order, List<Path.Order> wanted) {
        int count = 0;
        while (count < order.size()
                && count < wanted.size()
                && order.get(count).equals(wanted.get(count))) {
            count++;
        }
        return count;
    }

    /// Returns the leading keys whose expressions pass the test.
    static List<Path.Order> leading(List<Path.Order> order, Predicate<Expr> test) {
        return order.stream().takeWhile(key -> test.test(key.expression())).toList();
    }

    static boolean satisfies(List<Path.Order> order, List<Path.Order> wanted) {
        return order.size() >= wanted.size() && shared(order, wanted) == wanted.size();
    }
}
