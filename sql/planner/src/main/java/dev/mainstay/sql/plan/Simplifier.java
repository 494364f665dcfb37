package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Folds constants in one expression node whose children are already simplified. PostgreSQL's
/// counterpart is `eval_const_expressions`.
final class Simplifier {

    static final Expr.Const TRUE = new Expr.Const(Oids.BOOL, -1, true, 0);
    static final Expr.Const FALSE = new Expr.Const(Oids.BOOL, -1, false, 0);

    private static final Expr.Const UNKNOWN = new Expr.Const(Oids.BOOL, -1, null, 0);

    private static final int BOOL_UNEQUAL = 85;
    static final int BOOL_EQUAL = 91;

    private Simplifier() {}

    static Expr simplify(PlanContext context, Expr expression) {
        return switch (expression) {
            case Expr.Bool e -> bool(e);
            case Expr.FunctionCall e ->
                    e.returnsSet() ? e : call(context, e, e.function(), e.arguments());
            case Expr.OperatorCall e
                    when e.kind() == OperatorForm.PLAIN
                            && (e.operator() == BOOL_EQUAL || e.operator() == BOOL_UNEQUAL) ->
                    booleanEquality(context, e);
            case Expr.OperatorCall e
                    when e.kind() == OperatorForm.IS_DISTINCT_FROM
                            && e.arguments().getLast() instanceof Expr.Const known
                            && known.value() == null ->
                    simplify(context, new Expr.NullTest(e.arguments().getFirst(), true, false, 0));
            case Expr.OperatorCall e ->
                    e.kind() == OperatorForm.PLAIN
                            ? call(context, e, e.function(), e.arguments())
                            : constants(context, e, e.function(), e.arguments());
            case Expr.ScalarArrayCall e ->
                    constants(context, e, e.function(), List.of(e.scalar(), e.array()));
            case Expr.CoerceViaText e -> cast(context, e, e.argument());
            case Expr.CoerceArray e -> cast(context, e, e.argument());
            case Expr.Field e -> folded(context, e, List.of(e.row()));
            case Expr.ArrayOf e -> folded(context, e, e.elements());
            case Expr.Relabel e ->
                    e.argument() instanceof Expr.Const known
                            ? new Expr.Const(e.type(), e.typmod(), known.value(), 0)
                            : e;
            case Expr.Collate e -> e.input() == null ? e.argument() : e;
            case Expr.Coalesce e -> coalesce(e);
            case Expr.NullTest e when e.isRow() && e.argument() instanceof Expr.Row row ->
                    conjunction(
                            ExprTree.map(
                                    row.fields(),
                                    field ->
                                            simplify(
                                                    context,
                                                    new Expr.NullTest(
                                                            field, e.isNot(), false, 0))));
            case Expr.NullTest e ->
                    e.argument() instanceof Expr.Const known && !e.isRow()
                            ? truth((known.value() == null) != e.isNot())
                            : e;
            case Expr.BooleanTest e ->
                    e.argument() instanceof Expr.Const known
                            ? truth(java.util.Objects.equals(known.value(), e.value()) != e.isNot())
                            : e;
            default -> expression;
        };
    }

    static boolean isFalse(@Nullable Expr expression) {
        return expression instanceof Expr.Const known && Boolean.FALSE.equals(known.value());
    }

    private static Expr.Const truth(boolean value) {
        return value ? TRUE : FALSE;
    }

    /// `x = true` is `x`, and `x = false` is `NOT x`, so that either spelling finds a partial
    /// index.
    private static Expr booleanEquality(PlanContext context, Expr.OperatorCall call) {
        for (int side = 0; side < 2; side++) {
            if (call.arguments().get(side) instanceof Expr.Const known
                    && known.value() instanceof Boolean value) {
                var other = call.arguments().get(1 - side);
                return value == (call.operator() == BOOL_EQUAL) ? other : negated(other);
            }
        }
        return call(context, call, call.function(), call.arguments());
    }

    /// A strict function of NULL is NULL, whatever the other arguments are.
    private static Expr call(
            PlanContext context, Expr expression, int function, List<Expr> arguments) {
        var procedure = BuiltInProcedures.of(function);
        if (procedure != null && procedure.isStrict()) {
            for (var argument : arguments) {
                if (argument instanceof Expr.Const known && known.value() == null) {
                    return new Expr.Const(expression.type(), expression.typmod(), null, 0);
                }
            }
        }
        return constants(context, expression, function, arguments);
    }

    /// A cast of NULL is NULL, even if the cast is not immutable.
    private static Expr cast(PlanContext context, Expr expression, Expr argument) {
        return argument instanceof Expr.Const known && known.value() == null
                ? new Expr.Const(expression.type(), expression.typmod(), null, 0)
                : folded(context, expression, List.of(argument));
    }

    private static Expr constants(
            PlanContext context, Expr expression, int function, List<Expr> arguments) {
        var procedure = BuiltInProcedures.of(function);
        return procedure == null || procedure.volatility() != Volatility.IMMUTABLE
                ? expression
                : folded(context, expression, arguments);
    }

    private static Expr folded(PlanContext context, Expr expression, List<Expr> arguments) {
        for (var argument : arguments) {
            if (!(Expr.Collate.unmarked(argument) instanceof Expr.Const)) {
                return expression;
            }
        }
        var value = context.fold(expression);
        return value == null ? expression : value;
    }

    private static Expr coalesce(Expr.Coalesce expression) {
        var left = new ArrayList<Expr>(expression.arguments().size());
        for (var argument : expression.arguments()) {
            if (!(argument instanceof Expr.Const known)) {
                left.add(argument);
            } else if (known.value() != null) {
                left.add(argument);
                break;
            }
        }
        return switch (left.size()) {
            case 0 -> new Expr.Const(expression.type(), -1, null, 0);
            case 1 -> left.getFirst();
            default -> new Expr.Coalesce(expression.type(), left, 0);
        };
    }

    private static Expr bool(Expr.Bool expression) {
        return switch (expression.kind()) {
            case AND -> conjunction(expression.arguments());
            case OR -> disjunction(expression.arguments());
            case NOT -> negated(expression.arguments().getFirst());
        };
    }

    /// Returns the flattened AND of the conditions; true if there are none.
    static Expr conjunction(List<Expr> conditions) {
        return connected(Expr.BoolKind.AND, conditions);
    }

    static Expr disjunction(List<Expr> conditions) {
        return connected(Expr.BoolKind.OR, conditions);
    }

    private static Expr connected(Expr.BoolKind kind, List<Expr> conditions) {
        boolean ending = kind == Expr.BoolKind.OR;
        var left = new ArrayList<Expr>(conditions.size());
        boolean isUnknown = false;
        for (var condition : conditions) {
            if (condition instanceof Expr.Const known) {
                if (known.value() == null) {
                    isUnknown = true;
                } else if (known.value().equals(ending)) {
                    return truth(ending);
                }
            } else if (condition instanceof Expr.Bool inner && inner.kind() == kind) {
                left.addAll(inner.arguments());
            } else {
                left.add(condition);
            }
        }
        if (isUnknown) {
            left.add(UNKNOWN);
        }
        return switch (left.size()) {
            case 0 -> truth(!ending);
            case 1 -> left.getFirst();
            default -> new Expr.Bool(kind, left, 0);
        };
    }

    /// Returns the negation, with NOT pushed inwards where possible.
    static Expr negated(Expr condition) {
        return switch (condition) {
            case Expr.Const known ->
                    known.value() == null ? known : truth(Boolean.FALSE.equals(known.value()));
            case Expr.Bool e -> {
                if (e.kind() == Expr.BoolKind.NOT) {
                    yield e.arguments().getFirst();
                }
                var parts = new ArrayList<Expr>(e.arguments().size());
                for (var part : e.arguments()) {
                    parts.add(negated(part));
                }
                yield e.kind() == Expr.BoolKind.AND ? disjunction(parts) : conjunction(parts);
            }
            case Expr.OperatorCall e -> negatedOperator(e);
            case Expr.ScalarArrayCall e -> negatedArrayCall(e);
            case Expr.NullTest e ->
                    e.isRow()
                            ? new Expr.Bool(Expr.BoolKind.NOT, List.of(e), 0)
                            : new Expr.NullTest(e.argument(), !e.isNot(), false, 0);
            case Expr.BooleanTest e -> new Expr.BooleanTest(e.argument(), e.value(), !e.isNot(), 0);
            default -> new Expr.Bool(Expr.BoolKind.NOT, List.of(condition), 0);
        };
    }

    /// `NOT (x <> ALL (a))` is `x = ANY (a)`.
    private static Expr negatedArrayCall(Expr.ScalarArrayCall call) {
        var negator = BuiltInOperators.of(BuiltInOperators.get(call.operator()).negator());
        return negator == null
                ? new Expr.Bool(Expr.BoolKind.NOT, List.of(call), 0)
                : new Expr.ScalarArrayCall(
                        negator.oid(),
                        negator.function(),
                        !call.isAll(),
                        call.scalar(),
                        call.array(),
                        0);
    }

    private static Expr negatedOperator(Expr.OperatorCall condition) {
        var negator =
                condition.kind() == OperatorForm.PLAIN ? OperatorFamilies.negator(condition) : null;
        return negator == null ? new Expr.Bool(Expr.BoolKind.NOT, List.of(condition), 0) : negator;
    }

    /// Returns the arguments of an AND; none for a missing condition or `true`.
    static List<Expr> conjuncts(@Nullable Expr condition) {
        if (condition == null || TRUE.equals(condition)) {
            return List.of();
        }
        return condition instanceof Expr.Bool e && e.kind() == Expr.BoolKind.AND
                ? e.arguments()
                : List.of(condition);
    }

    /// Strips the casts that change only the type, as from `varchar` or a domain to `text`.
    static Expr withoutRelabel(Expr expression) {
        return expression instanceof Expr.Relabel label
                ? withoutRelabel(label.argument())
                : expression;
    }
}
