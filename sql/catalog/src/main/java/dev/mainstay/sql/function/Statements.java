package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs SQL for a built-in procedure, as EXECUTE does in PL/pgSQL. A text may hold several
/// statements. Afterwards [Env#catalog] shows what they have changed.
public interface Statements {

    /// @param sink gets each row, which is valid only during the call
    void run(String sql, Consumer<@Nullable Object[]> sink);

    default void run(String sql) {
        run(sql, _ -> {});
    }

    /// Runs SQL under a savepoint. Returns its error, or null. Throws an error of the session or
    /// the node, such as a cancel.
    @Nullable SqlException attempt(String sql);
}
