package dev.mainstay.sql.routine;

import org.jspecify.annotations.Nullable;

/// The superclass of all loops: a label and a body.
abstract class Loop extends RoutineStep {

    private final @Nullable String label;
    private final RoutineStep steps;

    Loop(@Nullable String label, RoutineStep steps, int line) {
        super(line);
        this.label = label;
        this.steps = steps;
    }

    /// Runs one iteration. Returns null to keep looping, or else where execution continues.
    final @Nullable ControlFlow iterate(Frame frame) {
        frame.host.env().checkCancelled();
        var flow = steps.run(frame);
        frame.at(this);
        boolean isMine = frame.label == null || frame.label.equals(label);
        return switch (flow) {
            case NEXT -> null;
            case RETURN -> flow;
            case EXIT -> isMine ? ended(frame) : flow;
            case CONTINUE -> {
                if (!isMine) {
                    yield flow;
                }
                frame.label = null;
                yield null;
            }
        };
    }

    private static ControlFlow ended(Frame frame) {
        frame.label = null;
        return ControlFlow.NEXT;
    }

    /// LOOP and WHILE.
    static final class While extends Loop {

        private final @Nullable RoutineExpression condition;

        While(
                @Nullable String label,
                @Nullable RoutineExpression condition,
                RoutineStep steps,
                int line) {
            super(label, steps, line);
            this.condition = condition;
        }

        @Override
        String title() {
            return condition == null ? "LOOP" : "WHILE";
        }

        @Override
        ControlFlow run(Frame frame) {
            while (condition == null || condition.isTrue(frame)) {
                var flow = iterate(frame);
                if (flow != null) {
                    return flow;
                }
            }
            return ControlFlow.NEXT;
        }
    }

    /// EXIT and CONTINUE.
    static final class Exit extends RoutineStep {

        private final boolean isContinue;
        private final @Nullable String label;
        private final @Nullable RoutineExpression condition;

        Exit(
                boolean isContinue,
                @Nullable String label,
                @Nullable RoutineExpression condition,
                int line) {
            super(line);
            this.isContinue = isContinue;
            this.label = label;
            this.condition = condition;
        }

        @Override
        String title() {
            return isContinue ? "CONTINUE" : "EXIT";
        }

        @Override
        ControlFlow run(Frame frame) {
            if (condition != null && !condition.isTrue(frame)) {
                return ControlFlow.NEXT;
            }
            frame.label = label;
            return isContinue ? ControlFlow.CONTINUE : ControlFlow.EXIT;
        }
    }
}
