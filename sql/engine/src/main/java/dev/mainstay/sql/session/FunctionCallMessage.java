package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Handles the protocol's FunctionCall, by which drivers use large objects; PostgreSQL's
/// `fastpath.c`. The call runs as a SELECT of the function, and so shares its plan and its checks.
final class FunctionCallMessage {
    private final SessionContext context;

    FunctionCallMessage(SessionContext context) {
        this.context = context;
    }

    /// @param format the format of the result: 0 for text, 1 for binary
    void run(int oid, BoundArguments arguments, short format) {
        context.block.checkNotFailed(null);
        context.block.start(context.env.statementMicros());
        var function = function(oid);
        context.log.statements.functionCall(function.name(), oid);
        var types = function.argumentTypes();
        if (arguments.count() != types.size()) {
            throw SqlErrors.protocolViolation(
                    "function call message contains %d arguments but function requires %d"
                            .formatted(arguments.count(), types.size()));
        }
        var source =
                context.engine().parse(select(function), context.client::sendNotice).getFirst();
        var compiled = context.compiler.compile(source, types);
        var running =
                context.dispatcher.start(compiled, PortalRunner.read(context, compiled, arguments));
        try (var rows = running.rows()) {
            var column = Objects.requireNonNull(running.columns()).getFirst();
            context.client.functionResult(column, format, Objects.requireNonNull(rows.next())[0]);
        }
    }

    private Procedure function(int oid) {
        var function = BuiltInProcedures.of(oid);
        if (function == null) {
            context.beginStatement(true);
            function = ProcedureCatalog.of(context.view(), oid);
        }
        if (function == null) {
            throw SqlErrors.undefinedFunction(
                    "function with OID " + Integer.toUnsignedString(oid) + " does not exist");
        }
        if (function.kind() != RoutineKind.FUNCTION || function.returnsSet()) {
            throw SqlErrors.notSupported(
                    "cannot call function \"" + function.name() + "\" via fastpath interface");
        }
        return function;
    }

    private String select(Procedure function) {
        var schema =
                Objects.requireNonNull(context.env.latestCatalog().namespace(function.namespace()));
        int count = function.argumentTypes().size();
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> (i == count && function.variadic() != 0 ? "VARIADIC $" : "$") + i)
                .collect(
                        Collectors.joining(
                                ", ",
                                "SELECT "
                                        + IdentifierQuoting.quote(schema.name())
                                        + "."
                                        + IdentifierQuoting.quote(function.name())
                                        + "(",
                                ")"));
    }
}
