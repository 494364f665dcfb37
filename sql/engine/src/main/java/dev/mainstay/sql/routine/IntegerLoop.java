package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlErrors;
import org.jspecify.annotations.Nullable;

/// FOR over a range of integers. The loop declares its own variable.
final class IntegerLoop extends Loop {

    private final VariableSlot variable;
    private final boolean isReverse;
    private final RoutineExpression from;
    private final RoutineExpression to;
    private final @Nullable RoutineExpression step;
    private final VariableSlot found;

    IntegerLoop(
            @Nullable String label,
            VariableSlot variable,
            boolean isReverse,
            RoutineExpression from,
            RoutineExpression to,
            @Nullable RoutineExpression step,
            VariableSlot found,
            RoutineStep steps,
            int line) {
        super(label, steps, line);
        this.variable = variable;
        this.isReverse = isReverse;
        this.from = from;
        this.to = to;
        this.step = step;
        this.found = found;
    }

    @Override
    String title() {
        return "FOR with integer loop variable";
    }

    @Override
    ControlFlow run(Frame frame) {
        long first = bound(frame, from, "lower bound of FOR loop cannot be null");
        long last = bound(frame, to, "upper bound of FOR loop cannot be null");
        long by = step == null ? 1 : bound(frame, step, "BY value of FOR loop cannot be null");
        if (by <= 0) {
            throw SqlErrors.invalidParameter("BY value of FOR loop must be greater than zero");
        }
        boolean hasRun = false;
        ControlFlow flow = null;
        for (long i = first;
                flow == null && (isReverse ? i >= last : i <= last);
                i += isReverse ? -by : by) {
            frame.set(variable, (int) i);
            flow = iterate(frame);
            hasRun = true;
        }
        if (flow != ControlFlow.RETURN) {
            frame.set(found, hasRun);
        }
        return flow == null ? ControlFlow.NEXT : flow;
    }

    private static long bound(Frame frame, RoutineExpression formula, String complaint) {
        if (formula.value(frame) instanceof Integer number) {
            return number;
        }
        throw SqlErrors.nullNotAllowed(complaint);
    }
}
