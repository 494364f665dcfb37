package dev.mainstay.sql.function;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Runs functions that users made. The caller respects strictness, as for [Fn].
public interface RoutineCalls {

    /// What such functions have in the place of [Procedure#source].
    String SOURCE = "routine";

    @Nullable Object value(Procedure routine, CallSite call, @Nullable Object[] arguments);

    /// Of a function that returns a set; see [Fn.Rows].
    Iterator<@Nullable Object> rows(Procedure routine, CallSite call, @Nullable Object[] arguments);

    static Fn function(Procedure routine) {
        if (routine.returnsSet()) {
            return (Fn.Rows)
                    (call, arguments) -> call.env().routines().rows(routine, call, arguments);
        }
        return (Fn.Many) (call, arguments) -> call.env().routines().value(routine, call, arguments);
    }
}
