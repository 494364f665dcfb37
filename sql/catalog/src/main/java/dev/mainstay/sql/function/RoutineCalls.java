package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.Routine;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs user-defined functions. The caller enforces strictness, as for [Fn].
public interface RoutineCalls {

    /// The [Procedure#source] of every user-defined function.
    String SOURCE = "routine";

    @Nullable Object value(Procedure routine, CallSite call, @Nullable Object[] arguments);

    /// Calls a set-returning function; see [Fn.Rows].
    Iterator<@Nullable Object> rows(Procedure routine, CallSite call, @Nullable Object[] arguments);

    /// Throws unless the current user may call the routine, which is an aggregate.
    void checkExecute(Routine routine);

    /// Runs a query for a built-in function, and passes on its rows.
    ///
    /// @param mismatch the message of the error if the columns do not have the given types
    void query(String sql, List<Integer> types, String mismatch, Consumer<@Nullable Object[]> sink);

    /// Runs the body of a built-in procedure as that of a volatile function.
    void runProcedure(Consumer<Statements> body);

    static Fn function(Procedure routine) {
        if (routine.returnsSet()) {
            return (Fn.Rows)
                    (call, arguments) -> call.env().routines().rows(routine, call, arguments);
        }
        return (Fn.Many) (call, arguments) -> call.env().routines().value(routine, call, arguments);
    }
}
