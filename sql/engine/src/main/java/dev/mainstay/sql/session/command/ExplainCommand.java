package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.StatementCompiler;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.UtilityColumns;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Executes EXPLAIN. The text format returns one row per line, and the other formats a single row.
final class ExplainCommand {

    private final SessionContext context;

    ExplainCommand(SessionContext context) {
        this.context = context;
    }

    RunningStatement run(
            ExplainStmt statement, CompiledStatement compiled, @Nullable Object[] arguments) {
        var prepared = compiled.prepared();
        if (prepared == null) {
            throw SqlException.unsupported("EXPLAIN " + CommandTag.of(statement.query()));
        }
        if (StatementCompiler.isRun(statement) && !prepared.isReadOnly()) {
            var query =
                    statement.query() instanceof SessionStmt.ExecuteStmt
                            ? compiled.source().statement()
                            : statement.query();
            context.modes.checkWritable(CommandTag.of(query));
            context.cancellation.noteWriting();
        }
        var rows = new ArrayList<@Nullable Object[]>();
        long queryId = context.tracking.explainedId(compiled.source());
        for (var line :
                context.engine().explain(statement, queryId, prepared, arguments, context.work())) {
            rows.add(new @Nullable Object[] {line});
        }
        return RunningStatement.of(UtilityColumns.of(statement), rows.iterator(), "EXPLAIN");
    }
}
