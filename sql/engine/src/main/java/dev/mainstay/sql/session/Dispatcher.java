package dev.mainstay.sql.session;

import dev.mainstay.sql.routine.RoutineExecutor;
import dev.mainstay.sql.session.statement.CompiledStatement;
import org.jspecify.annotations.Nullable;

/// Starts the compiled statements of one session. `session.command` implements it.
public interface Dispatcher {

    RunningStatement start(CompiledStatement compiled, @Nullable Object[] arguments);

    /// Returns a portal's statement, and starts it first if Bind has not.
    ///
    /// @param isCurrent whether the portal was compiled for the current statement
    RunningStatement startOrResume(Portal portal, boolean isCurrent);

    RoutineExecutor routines();
}
