package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.PreparableStmt.CallStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef.RangeFunction;
import dev.mainstay.sql.ast.TableRef.RowsFromItem;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Analyzes CALL as a query that returns one row: the procedure's OUT parameters, or no columns.
final class ProcedureCallAnalyzer {

    private ProcedureCallAnalyzer() {}

    static Query analyze(QueryScope scope, CallStmt statement) {
        var written = statement.funccall();
        for (var argument : written.args()) {
            // JDBC declares OUT parameters as void, for procedures as for functions.
            if (valueOf(argument) instanceof Expression.ParamRef parameter) {
                scope.analysis.parameters.forgetVoid(parameter.number());
            }
        }
        var procedure = withOutputs(scope, written, RoutineKind.PROCEDURE);
        if (!hasProcedure(scope, written)) {
            // A function is found in the same way, and then refused as no procedure.
            procedure = withOutputs(scope, written, RoutineKind.FUNCTION);
        }
        var call = procedure == null ? written : withoutOutputs(scope, written, procedure);
        scope.analysis.procedureCall = call;
        boolean hasOutputs = hasOutputs(scope, written);
        var all = new ColumnRef(List.of(), true, written.location());
        List<ResTarget> targets =
                hasOutputs ? List.of(new ResTarget(null, List.of(), all, 0)) : List.of();
        var item = new RowsFromItem(call, List.of());
        var from = new RangeFunction(false, false, false, List.of(item), null, List.of());
        return SelectAnalyzer.analyze(scope, SelectStmt.of(targets, List.of(from)));
    }

    private static boolean hasProcedure(QueryScope scope, FuncCall call) {
        return scope.analysis.catalog.routines(call.funcname().getLast()).stream()
                .anyMatch(routine -> routine.kind() == RoutineKind.PROCEDURE);
    }

    private static boolean hasOutputs(QueryScope scope, FuncCall call) {
        return scope.analysis.catalog.routines(call.funcname().getLast()).stream()
                .filter(routine -> routine.kind() == RoutineKind.PROCEDURE)
                .flatMap(routine -> routine.parameters().stream())
                .anyMatch(parameter ->
                        parameter.mode() == ParameterMode.OUT
                                || parameter.mode() == ParameterMode.INOUT);
    }

    private static Expression valueOf(Expression argument) {
        return argument instanceof Expression.NamedArgExpr named ? named.arg() : argument;
    }

    /// Returns a routine with OUT parameters that matches the call's arguments, or null.
    private static @Nullable Routine withOutputs(
            QueryScope scope, FuncCall call, RoutineKind kind) {
        var catalog = scope.analysis.catalog;
        var name = call.funcname();
        var schemas = scope.analysis.searchPath;
        if (name.size() > 1) {
            var schema = catalog.namespace(name.get(name.size() - 2));
            schemas = schema == null ? List.of() : List.of(schema.oid());
        }
        for (int schema : schemas) {
            for (var routine : catalog.routines(name.getLast())) {
                if (routine.kind() == kind
                        && routine.namespace() == schema
                        && routine.parameters().stream()
                                .anyMatch(p -> p.mode() == ParameterMode.OUT)
                        && takes(routine, call.args())) {
                    return routine;
                }
            }
        }
        return null;
    }

    /// Returns true if each argument has a parameter, and each parameter an argument or a default.
    private static boolean takes(Routine procedure, List<Expression> arguments) {
        var isGiven = new boolean[procedure.parameters().size()];
        for (int i = 0; i < arguments.size(); i++) {
            int place = parameterIndex(procedure, arguments, i);
            if (place < 0) {
                return false;
            }
            isGiven[place] = true;
        }
        return IntStream.range(0, isGiven.length)
                .allMatch(i -> isGiven[i] || procedure.parameters().get(i).defaultText() != null);
    }

    /// Returns the index of the parameter that an argument is for, or -1.
    private static int parameterIndex(Routine procedure, List<Expression> arguments, int index) {
        var parameters = procedure.parameters();
        if (arguments.get(index) instanceof Expression.NamedArgExpr named) {
            return parameters.stream().map(Routine.Parameter::name).toList().indexOf(named.name());
        }
        if (index < parameters.size()) {
            return index;
        }
        return parameters.getLast().mode() == ParameterMode.VARIADIC ? parameters.size() - 1 : -1;
    }

    private static FuncCall withoutOutputs(QueryScope scope, FuncCall call, Routine procedure) {
        var arguments = new ArrayList<Expression>();
        for (int i = 0; i < call.args().size(); i++) {
            var argument = call.args().get(i);
            var parameter = procedure.parameters().get(parameterIndex(procedure, call.args(), i));
            if (parameter.isInput()) {
                arguments.add(argument);
            } else if (valueOf(argument) instanceof Expression.ParamRef unread) {
                // The value is unused, but the client binds it, so it needs a type.
                scope.analysis.coercions.toTarget(
                        ExpressionAnalyzer.analyze(scope, unread),
                        parameter.type(),
                        -1,
                        CoercionMode.IMPLICIT);
            }
        }
        return call.withArgs(arguments);
    }
}
