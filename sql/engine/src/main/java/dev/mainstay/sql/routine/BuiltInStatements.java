package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Statements;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the [Statements] of a built-in procedure in the session.
record BuiltInStatements(RoutineHost host) implements Statements {

    @Override
    public void run(String sql, Consumer<@Nullable Object[]> sink) {
        var bindings = new RoutineHost.Bindings(List.of(), null, new Object[0]);
        try {
            for (var statement : host.parse(sql)) {
                try (var rows = host.run(new EmbeddedSql(sql, statement), bindings, false).rows()) {
                    for (var row = rows.next(); row != null; row = rows.next()) {
                        sink.accept(row);
                    }
                }
            }
        } catch (SqlException e) {
            throw ErrorContext.ofStatement(e, sql);
        }
        host.refreshSnapshot();
    }

    @Override
    public @Nullable SqlException attempt(String sql) {
        var savepoint = host.savepoint();
        try {
            run(sql);
        } catch (SqlException e) {
            savepoint.rollback();
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            host.refreshSnapshot();
            return e;
        }
        savepoint.release();
        return null;
    }
}
