package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A PL/pgSQL block: initializes its variables and runs its statements. A block with exception
/// handlers runs under a savepoint, which is rolled back before a handler runs.
final class BlockExecution extends RoutineStep {

    /// A variable with its initial value; null for NULL.
    record Variable(VariableSlot slot, @Nullable Assignment value, int line) {}

    /// @param conditions condition names or SQLSTATEs; see [ErrorConditions]
    record Handler(List<String> conditions, RoutineStep steps) {}

    private final @Nullable String label;
    private final List<Variable> variables;
    private final RoutineStep steps;
    private final List<Handler> handlers;
    private final @Nullable VariableSlot state;
    private final @Nullable VariableSlot message;

    /// @param state,message the variables SQLSTATE and SQLERRM; null without handlers
    BlockExecution(
            @Nullable String label,
            List<Variable> variables,
            RoutineStep steps,
            List<Handler> handlers,
            @Nullable VariableSlot state,
            @Nullable VariableSlot message,
            int line) {
        super(line);
        this.label = label;
        this.variables = variables;
        this.steps = steps;
        this.handlers = handlers;
        this.state = state;
        this.message = message;
    }

    @Override
    String title() {
        return "statement block";
    }

    @Override
    ControlFlow run(Frame frame) {
        for (var variable : variables) {
            begin(frame, variable);
        }
        frame.at(this);
        var flow = handlers.isEmpty() ? steps.run(frame) : guarded(frame);
        if (flow == ControlFlow.EXIT && label != null && label.equals(frame.label)) {
            frame.label = null;
            return ControlFlow.NEXT;
        }
        return flow;
    }

    private void begin(Frame frame, Variable variable) {
        frame.values[variable.slot.number() - 1] = null;
        if (variable.value != null) {
            frame.at(variable.line, "during statement block local variable initialization");
            variable.value.run(frame);
        }
    }

    private ControlFlow guarded(Frame frame) {
        var savepoint = frame.host.savepoint();
        ControlFlow flow;
        try {
            flow = attempt(frame);
        } catch (SqlException e) {
            savepoint.rollback();
            var error = ErrorContext.whole(e, frame.host.calls());
            for (var handler : handlers) {
                if (ErrorConditions.match(handler.conditions, error)) {
                    return handle(frame, handler, error);
                }
            }
            throw e;
        } catch (RuntimeException | AssertionError e) {
            savepoint.rollback();
            throw e;
        }
        savepoint.release();
        return flow;
    }

    private ControlFlow attempt(Frame frame) {
        try {
            return steps.run(frame);
        } catch (StackOverflowError | OutOfMemoryError e) {
            throw SqlException.of(e);
        }
    }

    private ControlFlow handle(Frame frame, Handler handler, SqlException error) {
        var around = frame.handled;
        frame.handled = error;
        if (state != null && message != null) {
            frame.set(state, error.code());
            frame.set(message, error.getMessage());
        }
        try {
            return handler.steps.run(frame);
        } finally {
            frame.handled = around;
        }
    }
}
