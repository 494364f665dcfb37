package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.UnreadValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compiles one expression: dispatches on the kind of each node, and tracks the placeholders of
/// enclosing nodes.
final class ExpressionCompiler {

    final Execution execution;

    /// The columns that a function returning `record` must produce; empty if the query does not
    /// say.
    private final List<RowColumn> rowColumns;

    /// The value that [Expr.CaseValue] currently stands for.
    private @Nullable PlaceholderEvaluator caseValue;

    /// The value of VALUE in a domain's check.
    private @Nullable PlaceholderEvaluator domainValue;

    /// The current row of the subquery being compared, as an `Object[]`.
    private @Nullable PlaceholderEvaluator subqueryRow;

    /// Evaluators to use in place of certain expressions.
    private Map<Expr, Evaluator> substitutes = Map.of();

    ExpressionCompiler(Execution execution) {
        this(execution, List.of());
    }

    ExpressionCompiler(Execution execution, List<RowColumn> rowColumns) {
        this.execution = execution;
        this.rowColumns = rowColumns;
    }

    CallSite call(List<PgType> argumentTypes, int resultType) {
        return call(argumentTypes, resultType, false);
    }

    /// @param isVariadic whether the last argument is an array that stands for many
    CallSite call(List<PgType> argumentTypes, int resultType, boolean isVariadic) {
        var columns = resultType == Oids.RECORD ? rowColumns : List.<RowColumn>of();
        return new CallSite(execution.env(), argumentTypes, type(resultType), isVariadic, columns);
    }

    Evaluator compile(Expr expression) {
        Interrupts.check();
        var substitute = substitutes.isEmpty() ? null : substitutes.get(expression);
        return substitute == null ? dispatch(expression) : substitute;
    }

    Evaluator compile(Expr expression, Map<Expr, Evaluator> known) {
        substitutes = known;
        return compile(expression);
    }

    private Evaluator dispatch(Expr expression) {
        return switch (expression) {
            case Expr.Const constant -> new ConstantEvaluator(constant.value());
            case Expr.Slot slot -> slot(slot);
            case Expr.Param parameter -> parameter(parameter);
            case Expr.CaseValue e -> around(e.isDomainValue() ? domainValue : caseValue, e);
            case Expr.FunctionCall call -> CallEvaluators.function(call, this);
            case Expr.OperatorCall call -> CallEvaluators.operator(call, this);
            case Expr.ScalarArrayCall call -> ArrayComparison.compile(call, this);
            case Expr.Bool bool -> BooleanEvaluators.bool(bool, this);
            case Expr.NullTest test -> BooleanEvaluators.nullTest(test, this);
            case Expr.BooleanTest test -> BooleanEvaluators.booleanTest(test, this);
            case Expr.Case choice -> ConditionalEvaluators.choose(choice, this);
            case Expr.Coalesce coalesce -> ConditionalEvaluators.coalesce(coalesce, this);
            case Expr.MinMax minMax -> ConditionalEvaluators.minMax(minMax, this);
            case Expr.RowCompare rows -> BooleanEvaluators.rows(rows, this);
            case Expr.Relabel relabel -> compile(relabel.argument());
            case Expr.Collate collate -> compile(collate.argument());
            case Expr.Grouping grouping -> grouping(grouping);
            case Expr.SubPlan subPlan -> SubPlanEvaluators.compile(subPlan, this);
            case Expr.ArrayOf _, Expr.Row _, Expr.Subscript _, Expr.Field _, Expr.FieldStore _ ->
                    ArrayAndRowEvaluators.compile(expression, this);
            case Expr.CoerceViaText _,
                    Expr.CoerceArray _,
                    Expr.CoerceToDomain _,
                    Expr.SqlValue _,
                    Expr.NextValue _ ->
                    ConversionEvaluators.compile(expression, this);
            case Expr.Var _,
                    Expr.SubLink _,
                    Expr.AggregateCall _,
                    Expr.WindowCall _,
                    Expr.Default _ ->
                    throw new AssertionError("not planned: " + expression);
        };
    }

    Evaluator[] compile(List<Expr> expressions) {
        var compiled = new Evaluator[expressions.size()];
        for (int i = 0; i < compiled.length; i++) {
            compiled[i] = compile(expressions.get(i));
        }
        return compiled;
    }

    /// Compiles an expression in which [Expr.CaseValue] stands for what is in `cell`.
    Evaluator compileWith(PlaceholderEvaluator cell, Expr expression) {
        var outer = caseValue;
        caseValue = cell;
        try {
            return compile(expression);
        } finally {
            caseValue = outer;
        }
    }

    /// Compiles the check of a domain, whose VALUE is in `cell`.
    Evaluator compileCheck(PlaceholderEvaluator cell, Expr condition) {
        var outer = domainValue;
        domainValue = cell;
        try {
            return compile(condition);
        } finally {
            domainValue = outer;
        }
    }

    /// Compiles the comparison with a subquery, whose current row is in `cell`.
    Evaluator compileTest(PlaceholderEvaluator cell, Expr test) {
        var outer = subqueryRow;
        subqueryRow = cell;
        try {
            return compile(test);
        } finally {
            subqueryRow = outer;
        }
    }

    PgType type(int oid) {
        return execution.type(oid);
    }

    /// Returns a domain's base type, or any other type itself.
    PgType baseType(int oid) {
        return type(oid).baseType(this::type);
    }

    private static Evaluator slot(Expr.Slot slot) {
        int column = slot.column();
        return slot.input() == 0
                ? new ColumnEvaluator(column)
                : (_, right) -> UnreadValue.resolve(right[column]);
    }

    private Evaluator parameter(Expr.Param parameter) {
        int number = parameter.number();
        if (!parameter.isExecution() && execution.areArgumentsVariable()) {
            return (_, _) -> execution.argument(number);
        }
        if (!parameter.isExecution()) {
            try {
                return new ConstantEvaluator(execution.argument(number));
            } catch (SqlException e) {
                throw e.at(parameter.location());
            }
        }
        if (number >= 0) {
            return (_, _) -> execution.parameter(number);
        }
        var row = around(subqueryRow, parameter);
        return (_, _) -> row.content instanceof Object[] columns ? columns[-1 - number] : null;
    }

    /// Compiles GROUPING(…). The first argument has a bit for each ungrouped key; the others select
    /// bits.
    private Evaluator grouping(Expr.Grouping grouping) {
        var arguments = compile(grouping.arguments());
        return (left, right) -> {
            long open = arguments[0].value(left, right) instanceof Long mask ? mask : 0;
            int shown = 0;
            for (int i = 1; i < arguments.length; i++) {
                int bit = arguments[i].value(left, right) instanceof Integer number ? number : 0;
                shown = shown << 1 | (int) (open >> bit & 1);
            }
            return shown;
        };
    }

    private static PlaceholderEvaluator around(
            @Nullable PlaceholderEvaluator cell, Expr expression) {
        if (cell == null) {
            throw new AssertionError("nothing around " + expression);
        }
        return cell;
    }
}
