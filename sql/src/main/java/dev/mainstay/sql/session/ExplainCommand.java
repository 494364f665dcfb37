package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes EXPLAIN. The text format returns one row per line, and the other formats a single row.
final class ExplainCommand {

    private static final Set<String> OFF = Set.of("off", "false", "0");

    private final SessionContext context;

    ExplainCommand(SessionContext context) {
        this.context = context;
    }

    static List<ResultColumn> columns(ExplainStmt statement) {
        var text = Types.get(Oids.TEXT);
        var type =
                switch (format(statement)) {
                    case "json" -> Types.get(Oids.JSON);
                    // The type xml has no codec, but its text and binary forms are those of a text.
                    case "xml" -> Types.get(Oids.XML).withCodec(text.codec());
                    default -> text;
                };
        return List.of(new ResultColumn("QUERY PLAN", type));
    }

    private static String format(ExplainStmt statement) {
        for (var option : statement.options().reversed()) {
            var value = option.text();
            if (option.defname().equals("format") && value != null) {
                return value;
            }
        }
        return "text";
    }

    static boolean isRun(ExplainStmt statement) {
        return statement.options().stream()
                .anyMatch(option ->
                        option.defname().equals("analyze")
                                && !OFF.contains(String.valueOf(option.text())));
    }

    RunningStatement run(
            ExplainStmt statement, CompiledStatement compiled, @Nullable Object[] arguments) {
        var prepared = compiled.prepared();
        if (prepared == null) {
            throw SqlException.unsupported("EXPLAIN " + CommandTag.of(statement.query()));
        }
        if (isRun(statement) && !prepared.isReadOnly()) {
            var query =
                    statement.query() instanceof SessionStmt.ExecuteStmt
                            ? compiled.source().statement()
                            : statement.query();
            context.block.checkWritable(CommandTag.of(query));
            context.cancellation.noteWriting();
        }
        var rows = new ArrayList<@Nullable Object[]>();
        for (var line : context.engine().explain(statement, prepared, arguments, context.work())) {
            rows.add(new @Nullable Object[] {line});
        }
        return RunningStatement.of(columns(statement), rows.iterator(), "EXPLAIN");
    }
}
