package dev.mainstay.sql.query;

import dev.mainstay.sql.error.Interrupts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Walks and rebuilds expressions one level at a time, like PostgreSQL's `expression_tree_walker`
/// and `expression_tree_mutator`: the callback decides whether to recurse. No method enters the
/// query of an [Expr.SubLink].
public final class ExprTree {

    private ExprTree() {}

    /// Returns the function that one node calls, directly or for an operator; else 0.
    public static int function(Expr node) {
        return switch (node) {
            case Expr.FunctionCall call -> call.function();
            case Expr.OperatorCall call -> call.function();
            case Expr.ScalarArrayCall call -> call.function();
            default -> 0;
        };
    }

    /// Returns true if `test` accepts the expression or any node below it, outside of subqueries.
    public static boolean contains(Expr expression, Predicate<Expr> test) {
        if (test.test(expression)) {
            return true;
        }
        boolean[] found = {false};
        each(
                expression,
                child -> {
                    if (!found[0]) {
                        found[0] = contains(child, test);
                    }
                });
        return found[0];
    }

    /// Passes each node of a class to the consumer, before the nodes below it. Does not enter
    /// subqueries.
    public static <T extends Expr> void all(Expr root, Class<T> kind, Consumer<? super T> to) {
        if (kind.isInstance(root)) {
            to.accept(kind.cast(root));
        }
        each(root, child -> all(child, kind, to));
    }

    /// Passes the direct children to the consumer, in order.
    public static void each(Expr expression, Consumer<Expr> to) {
        switch (uninterrupted(expression)) {
            case Expr.Const _,
                    Expr.Var _,
                    Expr.Param _,
                    Expr.CaseValue _,
                    Expr.SqlValue _,
                    Expr.NextValue _,
                    Expr.Default _,
                    Expr.Slot _ -> {}
            case Expr.FunctionCall e -> e.arguments().forEach(to);
            case Expr.OperatorCall e -> e.arguments().forEach(to);
            case Expr.ScalarArrayCall e -> {
                to.accept(e.scalar());
                to.accept(e.array());
            }
            case Expr.Bool e -> e.arguments().forEach(to);
            case Expr.SubLink e -> visit(e.test(), to);
            case Expr.AggregateCall e -> {
                e.direct().forEach(to);
                e.arguments().forEach(to);
                e.order().forEach(key -> to.accept(key.expression()));
                visit(e.filter(), to);
            }
            case Expr.Grouping e -> e.arguments().forEach(to);
            case Expr.WindowCall e -> {
                e.arguments().forEach(to);
                visit(e.filter(), to);
            }
            case Expr.Coalesce e -> e.arguments().forEach(to);
            case Expr.MinMax e -> e.arguments().forEach(to);
            case Expr.ArrayOf e -> e.elements().forEach(to);
            case Expr.Row e -> e.fields().forEach(to);
            case Expr.RowCompare e -> {
                e.left().forEach(to);
                e.right().forEach(to);
            }
            case Expr.FieldStore e -> {
                to.accept(e.row());
                e.values().forEach(to);
            }
            case Expr.SubPlan e -> {
                visit(e.test(), to);
                e.arguments().forEach(to);
                visit(e.alternative() == null ? null : e.alternative().hashed(), to);
            }
            case Expr.Case e -> {
                visit(e.operand(), to);
                for (var when : e.whens()) {
                    to.accept(when.condition());
                    to.accept(when.result());
                }
                visit(e.otherwise(), to);
            }
            case Expr.Subscript e -> {
                to.accept(e.container());
                e.upper().forEach(bound -> visit(bound, to));
                e.lower().forEach(bound -> visit(bound, to));
                visit(e.value(), to);
            }
            case Expr.NullTest e -> to.accept(e.argument());
            case Expr.BooleanTest e -> to.accept(e.argument());
            case Expr.Field e -> to.accept(e.row());
            case Expr.Relabel e -> to.accept(e.argument());
            case Expr.Collate e -> to.accept(e.argument());
            case Expr.CoerceViaText e -> to.accept(e.argument());
            case Expr.CoerceToDomain e -> to.accept(e.argument());
            case Expr.CoerceArray e -> {
                to.accept(e.argument());
                to.accept(e.element());
            }
        }
    }

    /// Lets a cancel request end a walk at each node.
    private static Expr uninterrupted(Expr node) {
        Interrupts.check();
        return node;
    }

    private static void visit(@Nullable Expr expression, Consumer<Expr> to) {
        if (expression != null) {
            to.accept(expression);
        }
    }

    /// Returns a copy of the node in which `by` has been applied to each direct child.
    public static Expr map(Expr expression, UnaryOperator<Expr> by) {
        return switch (uninterrupted(expression)) {
            case Expr.Const _,
                    Expr.Var _,
                    Expr.Param _,
                    Expr.CaseValue _,
                    Expr.SqlValue _,
                    Expr.NextValue _,
                    Expr.Default _,
                    Expr.Slot _ ->
                    expression;
            case Expr.FunctionCall e -> e.withArguments(map(e.arguments(), by));
            case Expr.OperatorCall e -> e.withArguments(map(e.arguments(), by));
            case Expr.ScalarArrayCall e ->
                    e.with().scalar(by.apply(e.scalar())).array(by.apply(e.array())).build();
            case Expr.Bool e -> new Expr.Bool(e.kind(), map(e.arguments(), by), e.location());
            case Expr.SubLink e -> e.withTest(optional(e.test(), by));
            case Expr.Grouping e ->
                    new Expr.Grouping(map(e.arguments(), by), e.levelsUp(), e.location());
            case Expr.SubPlan e ->
                    e.with()
                            .test(optional(e.test(), by))
                            .arguments(map(e.arguments(), by))
                            .alternative(
                                    e.alternative() == null
                                            ? null
                                            : new Expr.SubPlan.Alternative(
                                                    by.apply(e.alternative().hashed()),
                                                    e.alternative().runs()))
                            .build();
            case Expr.AggregateCall e -> aggregate(e, by);
            case Expr.WindowCall e -> window(e, by);
            case Expr.Case e -> choice(e, by);
            case Expr.Coalesce e ->
                    new Expr.Coalesce(e.type(), map(e.arguments(), by), e.location());
            case Expr.MinMax e ->
                    new Expr.MinMax(e.isGreatest(), e.type(), map(e.arguments(), by), e.location());
            case Expr.ArrayOf e -> e.withElements(map(e.elements(), by));
            case Expr.Row e -> new Expr.Row(e.type(), map(e.fields(), by), e.names(), e.location());
            case Expr.RowCompare e ->
                    new Expr.RowCompare(
                            e.kind(), e.operators(), map(e.left(), by), map(e.right(), by));
            case Expr.Subscript e -> subscript(e, by);
            case Expr.FieldStore e ->
                    new Expr.FieldStore(
                            by.apply(e.row()), map(e.values(), by), e.attributes(), e.type());
            case Expr.NullTest e ->
                    new Expr.NullTest(by.apply(e.argument()), e.isNot(), e.isRow(), e.location());
            case Expr.BooleanTest e ->
                    new Expr.BooleanTest(
                            by.apply(e.argument()), e.value(), e.isNot(), e.location());
            case Expr.Field e ->
                    new Expr.Field(
                            by.apply(e.row()), e.attribute(), e.type(), e.typmod(), e.location());
            case Expr.Relabel e ->
                    new Expr.Relabel(
                            by.apply(e.argument()), e.type(), e.typmod(), e.form(), e.location());
            case Expr.Collate e -> e.with(by.apply(e.argument()));
            case Expr.CoerceViaText e ->
                    new Expr.CoerceViaText(
                            by.apply(e.argument()), e.type(), e.typmod(), e.form(), e.location());
            case Expr.CoerceArray e ->
                    e.with()
                            .argument(by.apply(e.argument()))
                            .element(by.apply(e.element()))
                            .build();
            case Expr.CoerceToDomain e ->
                    new Expr.CoerceToDomain(
                            by.apply(e.argument()), e.type(), e.typmod(), e.form(), e.location());
        };
    }

    private static Expr aggregate(Expr.AggregateCall e, UnaryOperator<Expr> by) {
        return e.with()
                .direct(map(e.direct(), by))
                .arguments(map(e.arguments(), by))
                .order(keys(e.order(), by))
                .filter(optional(e.filter(), by))
                .build();
    }

    private static Expr window(Expr.WindowCall e, UnaryOperator<Expr> by) {
        return e.with().arguments(map(e.arguments(), by)).filter(optional(e.filter(), by)).build();
    }

    private static Expr choice(Expr.Case e, UnaryOperator<Expr> by) {
        var operand = optional(e.operand(), by);
        var whens = new ArrayList<Expr.When>(e.whens().size());
        for (var when : e.whens()) {
            whens.add(new Expr.When(by.apply(when.condition()), by.apply(when.result())));
        }
        return new Expr.Case(operand, whens, optional(e.otherwise(), by), e.type(), e.location());
    }

    private static Expr subscript(Expr.Subscript e, UnaryOperator<Expr> by) {
        return new Expr.Subscript(
                by.apply(e.container()),
                bounds(e.upper(), by),
                bounds(e.lower(), by),
                e.isSlice(),
                optional(e.value(), by),
                e.type(),
                e.typmod(),
                e.location());
    }

    private static List<@Nullable Expr> bounds(
            List<@Nullable Expr> bounds, UnaryOperator<Expr> by) {
        var mapped = new ArrayList<@Nullable Expr>(bounds.size());
        for (var bound : bounds) {
            mapped.add(optional(bound, by));
        }
        return mapped;
    }

    public static List<Expr.SortKey> keys(List<Expr.SortKey> keys, UnaryOperator<Expr> by) {
        if (keys.isEmpty()) {
            return keys;
        }
        var mapped = new ArrayList<Expr.SortKey>(keys.size());
        for (var key : keys) {
            mapped.add(key.withExpression(by.apply(key.expression())));
        }
        return mapped;
    }

    public static List<Expr> map(List<Expr> expressions, UnaryOperator<Expr> by) {
        if (expressions.isEmpty()) {
            return expressions;
        }
        var mapped = new ArrayList<Expr>(expressions.size());
        for (var expression : expressions) {
            mapped.add(by.apply(expression));
        }
        return mapped;
    }

    static @Nullable Expr optional(@Nullable Expr expression, UnaryOperator<Expr> by) {
        return expression == null ? null : by.apply(expression);
    }

    /// Returns whether a planned expression computes nothing, so that it can neither fail nor have
    /// an effect.
    public static boolean isCopy(Expr expression) {
        return expression instanceof Expr.Slot
                || expression instanceof Expr.Const
                || (expression instanceof Expr.Relabel label && isCopy(label.argument()));
    }
}
