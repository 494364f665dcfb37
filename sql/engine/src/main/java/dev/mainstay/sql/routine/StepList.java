package dev.mainstay.sql.routine;

import java.util.List;

/// A sequence of statements.
final class StepList extends RoutineStep {

    private final RoutineStep[] steps;

    StepList(List<RoutineStep> steps, int line) {
        super(line);
        this.steps = steps.toArray(RoutineStep[]::new);
    }

    @Override
    String title() {
        return "statement block";
    }

    @Override
    ControlFlow run(Frame frame) {
        for (var step : steps) {
            frame.at(step);
            frame.host.env().checkCancelled();
            var flow = step.run(frame);
            if (flow != ControlFlow.NEXT) {
                return flow;
            }
        }
        return ControlFlow.NEXT;
    }
}
