package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.FunctionLookup.Found;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.Form;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes calls of functions, aggregates and window functions, and the forms `type(x)` and
/// `column(row)`. PostgreSQL: `ParseFuncOrColumn`.
final class FunctionCallAnalyzer {

    private static final int MAX_ARGUMENTS = 100;

    /// A call with its function resolved.
    ///
    /// @param arguments coerced to the parameter types, with defaults added
    record Resolved(
            FuncCall written,
            Procedure procedure,
            int type,
            List<Expr> arguments,
            Expr.@Nullable Notation notation,
            boolean isVariadic) {

        String name() {
            return String.join(".", written.funcname());
        }

        int location() {
            return written.location() + 1;
        }
    }

    private FunctionCallAnalyzer() {}

    static Expr analyze(QueryScope scope, FuncCall call) {
        var names = new ArrayList<String>();
        var arguments = arguments(scope, call, names);
        int location = call.location() + 1;
        var found = scope.analysis.functions.find(call, arguments, names);
        return switch (found) {
            case Found.Function(var procedure, var candidate) ->
                    call(
                            scope,
                            resolve(scope, call, procedure, candidate, arguments),
                            !names.isEmpty());
            case Found.Conversion(int type) -> {
                CallChecks.plain(call);
                // `json(x)` has the value of a cast, but PostgreSQL 18 shows it as it was written.
                var form =
                        scope.analysis.catalog.hasShape18() && type == Oids.JSON
                                ? SqlJsonAnalyzer.ofCall(scope, call, arguments)
                                : null;
                yield form != null
                        ? form
                        : scope.analysis.coercions.toType(
                                arguments.getFirst(),
                                type,
                                -1,
                                new CoercionMode(
                                        CoercionPath.Context.EXPLICIT, Form.CALL, location));
            }
            case Found.Ambiguous() ->
                    throw CallChecks.ambiguous(scope, call, arguments, names).at(location);
            case Found.Missing() -> {
                var field = fieldCall(scope, call, arguments, names);
                field = field == null ? ReturningAnalyzer.mergeAction(scope, call) : field;
                var other = field != null ? field : SqlJsonAnalyzer.ofCall(scope, call, arguments);
                if (other == null) {
                    throw CallChecks.missing(scope, call, arguments, names).at(location);
                }
                yield other;
            }
        };
    }

    private static List<Expr> arguments(QueryScope scope, FuncCall call, List<String> names) {
        if (call.args().size() > MAX_ARGUMENTS) {
            throw new SqlException(
                            SqlState.TOO_MANY_ARGUMENTS,
                            "cannot pass more than %d arguments to a function"
                                    .formatted(MAX_ARGUMENTS))
                    .at(call.location() + 1);
        }
        var arguments = new ArrayList<Expr>(call.args().size());
        for (var argument : call.args()) {
            if (argument instanceof Expression.NamedArgExpr(var name, var value, int place)) {
                if (names.contains(name)) {
                    throw SqlErrors.syntax("argument name \"" + name + "\" used more than once")
                            .at(place + 1);
                }
                names.add(name);
                arguments.add(ExpressionAnalyzer.analyze(scope, value));
            } else {
                var value = ExpressionAnalyzer.analyze(scope, argument);
                if (value instanceof Expr.Param
                        && value.type() == Oids.VOID
                        && !call.aggWithinGroup()) {
                    // JDBC sends the OUT parameters of {? = call f(?)} as arguments of type void.
                    continue;
                }
                if (!names.isEmpty()) {
                    throw SqlErrors.syntax("positional argument cannot follow named argument")
                            .at(ExprLocations.of(value));
                }
                arguments.add(value);
            }
        }
        if (call.aggWithinGroup()) {
            // The WITHIN GROUP keys count as arguments in the lookup, and are split off afterwards.
            for (var item : call.aggOrder()) {
                arguments.add(
                        ExpressionAnalyzer.analyze(scope, item.node(), ExpressionKind.ORDER_BY));
            }
        }
        return arguments;
    }

    /// Analyzes `column(row)` as `row.column`, once no such function was found. Returns null if
    /// that fails too.
    private static @Nullable Expr fieldCall(
            QueryScope scope, FuncCall call, List<Expr> arguments, List<String> names) {
        boolean isPlain =
                arguments.size() == 1
                        && names.isEmpty()
                        && call.funcname().size() == 1
                        && call.aggOrder().isEmpty()
                        && call.aggFilter() == null
                        && call.over() == null
                        && !call.aggStar()
                        && !call.aggDistinct()
                        && !call.funcVariadic();
        return isPlain
                ? RowFieldLookup.field(
                        scope,
                        arguments.getFirst(),
                        call.funcname().getFirst(),
                        call.location() + 1)
                : null;
    }

    /// Analyzes `row.name` as a field, or else as the call `name(row)`. Returns null if neither
    /// exists.
    static @Nullable Expr ofRow(QueryScope scope, String name, Expr row, int location) {
        var field = RowFieldLookup.field(scope, row, name, location);
        if (field != null) {
            return field;
        }
        var call = new FuncCall(List.of(name), List.of(), location - 1);
        var arguments = List.of(row);
        var found = scope.analysis.functions.find(call, arguments, List.of());
        return switch (found) {
            case Found.Function(var procedure, var candidate)
                    when procedure.kind() != RoutineKind.PROCEDURE ->
                    call(scope, resolve(scope, call, procedure, candidate, arguments), false);
            case Found.Conversion(int type) ->
                    scope.analysis.coercions.toType(
                            row,
                            type,
                            -1,
                            new CoercionMode(CoercionPath.Context.EXPLICIT, Form.CALL, location));
            default -> null;
        };
    }

    /// Adds defaults, resolves polymorphic types, and coerces the arguments.
    private static Resolved resolve(
            QueryScope scope,
            FuncCall call,
            Procedure procedure,
            OverloadCandidate candidate,
            List<Expr> written) {
        var arguments = new ArrayList<>(written);
        int[] order = candidate.order();
        int total = candidate.types().length;
        for (int i = written.size(); i < total; i++) {
            int parameter = order == null ? i : order[i];
            arguments.add(StoredExpressionAnalyzer.defaultOf(scope.analysis, procedure, parameter));
        }
        int[] actual = new int[total];
        for (int i = 0; i < total; i++) {
            actual[i] = arguments.get(i).type();
        }
        int[] declared = candidate.types().clone();
        if (call.aggWithinGroup()) {
            OrderedSetAnalyzer.unify(scope, procedure, call.aggOrder().size(), arguments, declared);
        }
        int type =
                Polymorphism.resolve(
                        scope.analysis, actual, declared, total, procedure.returnType());
        var converted = new ArrayList<Expr>(total);
        for (int i = 0; i < total; i++) {
            converted.add(
                    scope.analysis.coercions.toType(
                            arguments.get(i), declared[i], -1, CoercionMode.IMPLICIT));
        }
        List<Expr> ordered = order == null ? converted : inOrder(converted, order);
        boolean isVariadic = call.funcVariadic() && procedure.variadic() != 0;
        if (candidate.variadics() > 0 && procedure.variadic() != Oids.ANY) {
            ordered = gather(scope, ordered, candidate.variadics(), declared[total - 1]);
            isVariadic = true;
        } else if (isVariadic && procedure.variadic() == Oids.ANY) {
            checkArray(scope, ordered.getLast());
        }
        return new Resolved(
                call,
                procedure,
                type,
                ordered,
                notation(call, candidate, written.size()),
                isVariadic);
    }

    private static Expr.@Nullable Notation notation(
            FuncCall call, OverloadCandidate candidate, int written) {
        int[] order = candidate.order();
        if (order == null) {
            return written == candidate.types().length
                    ? null
                    : new Expr.Notation(written, List.of());
        }
        int positional =
                written
                        - (int)
                                call.args().stream()
                                        .filter(Expression.NamedArgExpr.class::isInstance)
                                        .count();
        return new Expr.Notation(
                positional, Arrays.stream(order, positional, written).boxed().toList());
    }

    private static List<Expr> inOrder(List<Expr> arguments, int[] order) {
        Expr[] sorted = new Expr[arguments.size()];
        for (int i = 0; i < sorted.length; i++) {
            sorted[order[i]] = arguments.get(i);
        }
        return List.of(sorted);
    }

    /// Packs the last `count` arguments into the array of the VARIADIC parameter.
    private static List<Expr> gather(
            QueryScope scope, List<Expr> arguments, int count, int elementType) {
        int fixed = arguments.size() - count;
        var gathered = new ArrayList<>(arguments.subList(0, fixed));
        var elements = List.copyOf(arguments.subList(fixed, arguments.size()));
        int type = scope.analysis.types.arrayOf(elementType);
        if (type == 0) {
            throw ObjectErrors.noArrayType(scope.analysis.types.name(elementType))
                    .at(ExprLocations.of(elements));
        }
        gathered.add(
                new Expr.ArrayOf(type, elementType, false, elements, ExprLocations.of(elements)));
        return gathered;
    }

    private static void checkArray(QueryScope scope, Expr argument) {
        if (scope.analysis.types.baseElement(argument.type()) == 0) {
            throw SqlErrors.typeMismatch("VARIADIC argument must be an array")
                    .at(ExprLocations.of(argument));
        }
    }

    static Expr call(QueryScope scope, Resolved call, boolean hasNames) {
        var written = call.written();
        var procedure = call.procedure();
        if (written.equals(scope.analysis.procedureCall)) {
            CallChecks.procedure(scope, call);
        } else {
            CallChecks.check(scope, call);
        }
        if (procedure.kind() == RoutineKind.AGGREGATE || procedure.kind() == RoutineKind.WINDOW) {
            if (hasNames) {
                throw SqlErrors.notSupported(
                                (procedure.kind() == RoutineKind.AGGREGATE
                                                ? "aggregates"
                                                : "window functions")
                                        + " cannot use named arguments")
                        .at(call.location());
            }
            return written.over() == null
                    ? AggregateAnalyzer.analyze(scope, call)
                    : WindowCallAnalyzer.analyze(scope, call, written.over());
        }
        if (procedure.returnsSet()) {
            SetReturningCalls.check(scope, call.location());
        }
        return new Expr.FunctionCall(
                procedure.oid(),
                call.type(),
                -1,
                procedure.returnsSet(),
                call.isVariadic(),
                procedure.volatility() == Volatility.VOLATILE,
                written.isSqlSyntax() ? Form.SQL_SYNTAX : Form.CALL,
                scope.analysis.coercions.withImpliedCasts(procedure.oid(), call.arguments()),
                call.notation(),
                call.location());
    }
}
