package dev.mainstay.sql.undo;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.service.TableUndo;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.PointInTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the undo procedures for one session, with the caller's privileges.
public record SessionUndo(Env env, StoredTables tables) implements TableUndo {

    /// As for a dump: a policy that would hide rows is an error, and every value survives as text.
    private static final Map<String, String> SETTINGS =
            Map.of("row_security", "off", "extra_float_digits", "3", "DateStyle", "ISO");

    @Override
    public void rewind(String names, PointInTime point) {
        run("ha.rewind_table", context -> new Rewind(context, point).run(parse(names)));
    }

    @Override
    public void undrop(String names, @Nullable PointInTime point, boolean skipsErrors) {
        run(
                "ha.undrop_table",
                context -> new Undrop(context, skipsErrors).run(parse(names), point));
    }

    private static List<RangeVar> parse(String names) {
        try {
            return Parser.parseTables(names);
        } catch (SqlException e) {
            throw e.withQuery(names);
        }
    }

    private void run(String procedure, Consumer<UndoContext> body) {
        if ("on".equals(env.setting("transaction_read_only"))
                || env.catalog().pastRevision() != 0) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + procedure + "() in a read-only transaction");
        }
        // An older snapshot would not show the rows and definitions that the procedure works on.
        if (env.session().current().transaction().isolation() != Isolation.READ_COMMITTED) {
            throw new SqlException(
                            SqlState.INVALID_TRANSACTION_STATE,
                            procedure + "() needs the isolation level READ COMMITTED")
                    .withHint("Call it after BEGIN ISOLATION LEVEL READ COMMITTED.");
        }
        env.routines()
                .runProcedure(statements -> {
                    var before = new HashMap<String, @Nullable String>();
                    SETTINGS.forEach((name, value) -> {
                        before.put(name, env.setting(name));
                        env.set(name, value, true);
                    });
                    body.accept(new UndoContext(env, tables, statements));
                    // After an error, the rollback restores the settings.
                    before.forEach((name, value) -> env.set(name, value, true));
                });
    }
}
