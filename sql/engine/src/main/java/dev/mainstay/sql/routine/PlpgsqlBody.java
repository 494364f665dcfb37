package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The body of a PL/pgSQL routine.
///
/// @param names the outermost scope
/// @param defaultConflict is asked at the first call, when the routine's own settings apply
/// @param inputs the variables that receive the arguments
record PlpgsqlBody(
        CompiledRoutine code,
        VariableScope names,
        Supplier<VariableConflict> defaultConflict,
        List<VariableSlot> inputs)
        implements RoutineExecutor.Body {

    @Override
    public void run(
            RoutineHost host,
            RoutineCallSite site,
            RoutineResults results,
            @Nullable Object[] arguments) {
        var frame = site.take(host, code, results);
        try {
            run(frame, arguments);
        } catch (SqlException e) {
            frame.close();
            throw e;
        }
        site.release(frame);
    }

    void run(Frame frame, @Nullable Object[] arguments) {
        for (int i = 0; i < arguments.length; i++) {
            frame.values[inputs.get(i).number() - 1] = arguments[i];
        }
        frame.set(code.found(), false);
        names.inheritConflict(defaultConflict);
        var calls = frame.host.calls();
        calls.enter(frame);
        try {
            finish(frame, code.body().run(frame));
        } catch (SqlException e) {
            throw ErrorContext.add(e, frame.where());
        } finally {
            calls.leave();
        }
    }

    /// Sets the result if the body has ended without RETURN, or fails if RETURN is required.
    private void finish(Frame frame, ControlFlow flow) {
        var results = frame.results;
        if (results.isVoid()) {
            results.set("");
        }
        if (flow == ControlFlow.RETURN || results.isSet || results.isVoid()) {
            return;
        }
        if (!code.outputs().isEmpty()) {
            results.set(results.ofOutputs(frame));
            return;
        }
        frame.at(0, "");
        throw new SqlException(
                SqlState.S_R_E_FUNCTION_EXECUTED_NO_RETURN_STATEMENT,
                results.type == Oids.TRIGGER
                        ? "control reached end of trigger procedure without RETURN"
                        : "control reached end of function without RETURN");
    }
}
