package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RowColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The session, for the code that runs in it. One thread.
public interface RoutineHost {

    Env env();

    /// The code that runs now.
    CallStack calls();

    /// What expressions are computed in; the caller closes it.
    ///
    /// @param values of `$1` and on, which may change
    Execution execution(@Nullable Object[] values);

    List<RawStmt> parse(String text);

    /// Begins to run a statement; the caller closes its rows. What was written before shows to it.
    ///
    /// @param given what it knows beside the catalog
    /// @param isLasting whether others run before its last row is read
    Answer run(EmbeddedSql command, Given given, boolean isLasting);

    /// @param types of `$1` and on
    /// @param variables null if it has none but these
    /// @param values of all of them
    record Given(
            List<Integer> types, @Nullable VariableResolver variables, @Nullable Object[] values) {}

    /// @param columns null if it gives no rows: then they only count
    /// @param isCounted whether it is a query or changes rows
    /// @param isChange whether it changes rows; then it is over, and the rows are kept
    record Answer(
            @Nullable List<RowColumn> columns, Rows rows, boolean isCounted, boolean isChange) {}

    /// What was written before shows to what follows, unless the function always sees the same.
    void look();

    boolean hasCursor(String name);

    /// One that no cursor of this session has in its name yet.
    long newNumber();

    /// From now on all changes can be taken back alone.
    Savepoint savepoint();

    /// Ends with one of its methods.
    interface Savepoint {

        void release();

        void rollback();
    }

    /// COMMIT or ROLLBACK in the midst of code, where that is allowed.
    void end(boolean isCommit);
}
