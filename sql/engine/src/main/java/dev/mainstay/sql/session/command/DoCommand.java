package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.ObjectStmt.DoStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;

/// Executes DO, as part of the current transaction.
final class DoCommand {

    private static final String LANGUAGE = "plpgsql";

    private final SessionContext context;
    private final RoutineExecutor functions;

    DoCommand(SessionContext context, RoutineExecutor functions) {
        this.context = context;
        this.functions = functions;
    }

    RunningStatement run(DoStmt statement) {
        var language = LANGUAGE;
        var body = "";
        for (var option : statement.args()) {
            if (option.defname().equals("language")) {
                language = option.text();
            } else {
                body = option.text();
            }
        }
        if (!LANGUAGE.equals(language)) {
            throw SqlException.unsupported("DO in the language " + language);
        }
        boolean isOneOfMany = context.isInImplicitBlock;
        context.isInImplicitBlock = true;
        context.beginStatement(true);
        context.modes.markUsed();
        var text = String.valueOf(body);
        try {
            context.runNested(false, () -> functions.run(text));
        } finally {
            context.isInImplicitBlock = isOneOfMany;
        }
        return RunningStatement.done("DO");
    }
}
