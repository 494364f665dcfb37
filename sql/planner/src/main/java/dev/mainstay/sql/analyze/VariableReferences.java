package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves a name in a routine's body to a variable ([VariableResolver]) or to a column.
final class VariableReferences {

    private VariableReferences() {}

    static Expr analyze(QueryScope scope, ColumnRef reference, VariableResolver variables) {
        var names = reference.fields();
        int location = reference.location() + 1;
        var variable = names.isEmpty() ? null : variables.find(names);
        if (variable == null) {
            return ColumnReferences.column(scope, reference);
        }
        var value = field(scope, value(variable, location), names, variable.length(), location);
        if (value != null && variables.conflict() == VariableConflict.VARIABLE) {
            return value;
        }
        Expr column;
        try {
            column = ColumnReferences.column(scope, reference);
        } catch (SqlException e) {
            if (e.state() != SqlState.UNDEFINED_COLUMN && e.state() != SqlState.UNDEFINED_TABLE) {
                throw e;
            }
            if (value == null) {
                throw missing(names, variable.length(), location);
            }
            return value;
        }
        if (value == null || variables.conflict() == VariableConflict.COLUMN) {
            return column;
        }
        throw new SqlException(
                        SqlState.AMBIGUOUS_COLUMN,
                        "column reference \"" + String.join(".", names) + "\" is ambiguous")
                .withDetail("It could refer to either a PL/pgSQL variable or a table column.")
                .at(location);
    }

    /// Resolves `$1` and the like. A client's statement may use parameters that it has not
    /// declared. A routine may not, since its other variables have the numbers behind its
    /// parameters.
    static Expr parameter(QueryScope scope, int number, int location) {
        var variables = scope.analysis.context.variables();
        var declared = scope.analysis.context.parameterTypes();
        if (variables == null || (declared != null && number > 0 && number <= declared.size())) {
            return scope.analysis.parameters.reference(number, location);
        }
        // A function with a polymorphic result has the variable `$0`.
        var variable = variables.find(List.of("$" + number));
        if (variable == null) {
            throw StatementErrors.noParameter(number).at(location);
        }
        return value(variable, location);
    }

    /// Returns the row that `variable.*` expands, or null if the names refer to no variable.
    static @Nullable Expr row(QueryScope scope, List<String> names, int location) {
        var variables = scope.analysis.context.variables();
        var variable = variables == null || names.isEmpty() ? null : variables.find(names);
        return variable == null
                ? null
                : field(scope, value(variable, location), names, variable.length(), location);
    }

    private static Expr value(VariableResolver.Variable variable, int location) {
        return new Expr.Param(
                variable.number(), false, variable.type(), variable.typmod(), location);
    }

    private static @Nullable Expr field(
            QueryScope scope, Expr variable, List<String> names, int from, int location) {
        var value = variable;
        for (int i = from; i < names.size() && value != null; i++) {
            value = RowFieldLookup.field(scope, value, names.get(i), location);
        }
        return value;
    }

    private static SqlException missing(List<String> names, int length, int location) {
        return SqlErrors.undefinedColumn(
                        "record \"%s\" has no field \"%s\""
                                .formatted(names.get(length - 1), names.get(length)))
                .at(location);
    }
}
