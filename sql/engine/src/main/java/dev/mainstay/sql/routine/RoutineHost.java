package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RowColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a running routine needs from its session, like PostgreSQL's SPI. It belongs to the
/// session's thread.
public interface RoutineHost {

    Env env();

    /// Returns the stack of running routines.
    CallStack calls();

    /// Returns a context for evaluating expressions, which the caller must close.
    ///
    /// @param values the values of `$1`, `$2`, …, which may change between evaluations
    Execution execution(@Nullable Object[] values);

    List<RawStmt> parse(String text);

    /// Starts a statement, which sees all earlier writes. The caller must close its rows.
    ///
    /// @param bindings the statement's parameters and variables
    /// @param isLasting whether other statements may run before its last row is read
    StatementResult run(EmbeddedSql command, Bindings bindings, boolean isLasting);

    /// The parameters and variables of a statement.
    ///
    /// @param types the types of `$1`, `$2`, …
    /// @param variables null if there are only numbered parameters
    /// @param values the values of the parameters and variables
    record Bindings(
            List<Integer> types, @Nullable VariableResolver variables, @Nullable Object[] values) {}

    /// The result of a statement.
    ///
    /// @param columns null if the statement returns no rows; then `rows` serves only to count
    /// @param tag the statement's command tag, without a count
    /// @param isCounted whether the statement is a query or changes rows
    /// @param isChange whether it changes rows; then it has finished, and `rows` is buffered
    record StatementResult(
            String tag,
            @Nullable List<RowColumn> columns,
            Rows rows,
            boolean isCounted,
            boolean isChange) {}

    /// Makes earlier writes visible to what follows, unless the routine keeps its caller's
    /// snapshot.
    void refreshSnapshot();

    boolean hasCursor(String name);

    /// Reserves a cursor for a FOR loop: CLOSE is refused, and the cursor outlasts COMMIT and
    /// ROLLBACK. Returns the action that closes the cursor.
    Runnable pinCursor(String name);

    /// Opens a cursor for a statement other than SELECT, such as EXECUTE or INSERT … RETURNING.
    void openCursor(
            String name, EmbeddedSql command, Bindings bindings, @Nullable Boolean isScroll);

    /// Returns an unused number for the name of an unnamed cursor.
    long nextCursorNumber();

    /// Sets a savepoint.
    Savepoint savepoint();

    /// A savepoint, which must be either released or rolled back.
    interface Savepoint {

        void release();

        void rollback();
    }

    /// Runs COMMIT or ROLLBACK inside a routine, where that is allowed.
    void endTransaction(boolean isCommit, boolean isChained);
}
