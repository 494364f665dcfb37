package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates constant expressions for the planner.
public final class ConstantFolding {

    private static final Set<Integer> TIMES = Set.of(Oids.DATE, Oids.TIMESTAMP, Oids.TIMESTAMPTZ);

    /// The results of stable functions that an estimate computes, such as `to_tsquery` and
    /// `jsonb_build_object`.
    private static final Set<Integer> SEARCHED = Set.of(Oids.TSQUERY, Oids.JSONB);

    private ConstantFolding() {}

    /// Evaluates an expression of constants and immutable functions. Returns null if it must wait
    /// for execution. Errors propagate.
    public static Expr.@Nullable Const fold(Expr expression, Execution execution) {
        if (ExprTree.contains(expression, part -> !isFixed(part, execution))) {
            return null;
        }
        return evaluate(expression, execution);
    }

    /// Like [#fold], but also evaluates `now()`, casts of texts to times or enums, and what is
    /// computed from them, as PostgreSQL's `estimate_expression_value` does. Returns null for a
    /// value that causes an error.
    public static Expr.@Nullable Const estimate(Expr expression, Execution execution) {
        if (ExprTree.contains(
                expression,
                part ->
                        !isFixed(part, execution)
                                && !isEstimated(part)
                                && !isStableInput(part, execution))) {
            return null;
        }
        try {
            return evaluate(expression, execution);
        } catch (SqlException e) {
            if (!e.isOfSessionOrNode()) {
                return null;
            }
            throw e;
        }
    }

    private static boolean isStableInput(Expr expression, Execution execution) {
        return expression instanceof Expr.CoerceViaText cast
                && (TIMES.contains(cast.type())
                        || cast.type() == Oids.INTERVAL
                        || execution.type(cast.type()).kind() == TypeKind.ENUM)
                && BuiltInProcedures.isTextFixed(execution.type(cast.argument().type()), "out");
    }

    private static boolean isEstimated(Expr expression) {
        var procedure =
                switch (expression) {
                    case Expr.FunctionCall call when !call.returnsSet() ->
                            BuiltInProcedures.of(call.function());
                    case Expr.OperatorCall call -> BuiltInProcedures.of(call.function());
                    default -> null;
                };
        return (TIMES.contains(expression.type()) || SEARCHED.contains(expression.type()))
                && (expression instanceof Expr.SqlValue
                        || (procedure != null && procedure.volatility() == Volatility.STABLE));
    }

    private static Expr.Const evaluate(Expr expression, Execution execution) {
        var value =
                Evaluators.compile(expression, execution).value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        return new Expr.Const(expression.type(), expression.typmod(), value, expression.location());
    }

    private static boolean isFixed(Expr expression, Execution execution) {
        return switch (expression) {
            case Expr.Const _,
                    Expr.CaseValue _,
                    Expr.Bool _,
                    Expr.Case _,
                    Expr.Coalesce _,
                    Expr.MinMax _,
                    Expr.NullTest _,
                    Expr.BooleanTest _,
                    Expr.ArrayOf _,
                    Expr.Row _,
                    Expr.Field _,
                    Expr.Relabel _,
                    Expr.Collate _,
                    Expr.CoerceArray _,
                    Expr.RowCompare _ ->
                    true;
            case Expr.Subscript subscript -> subscript.value() == null;
            case Expr.FunctionCall call ->
                    !call.returnsSet() && isFoldable(call.function(), execution);
            case Expr.OperatorCall call -> isFoldable(call.function(), execution);
            case Expr.ScalarArrayCall call -> isFoldable(call.function(), execution);
            case Expr.CoerceViaText text ->
                    BuiltInProcedures.isTextFixed(execution.type(text.argument().type()), "out")
                            && BuiltInProcedures.isTextFixed(execution.type(text.type()), "in");
            case Expr.Slot _,
                    Expr.Var _,
                    Expr.Param _,
                    Expr.SubLink _,
                    Expr.SubPlan _,
                    Expr.AggregateCall _,
                    Expr.WindowCall _,
                    Expr.Grouping _,
                    Expr.FieldStore _,
                    Expr.CoerceToDomain _,
                    Expr.SqlValue _,
                    Expr.NextValue _,
                    Expr.Default _ ->
                    false;
        };
    }

    /// All roles share a plan, so it must not hold the result of a function that some may not call.
    private static boolean isFoldable(int function, Execution execution) {
        var procedure = ProcedureCatalog.get(execution.catalog(), function);
        return procedure.volatility() == Volatility.IMMUTABLE
                && !BuiltInFunctionGrants.isRestricted(function, execution.catalog())
                && procedure.implementation() != null
                && !(procedure.implementation() instanceof Fn.Rows);
    }
}
