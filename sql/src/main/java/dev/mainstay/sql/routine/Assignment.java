package dev.mainstay.sql.routine;

/// An expression and where its value goes.
record Assignment(AssignmentTarget target, RoutineExpression formula) {

    void run(Frame frame) {
        if (target.isInside()) {
            target.store(frame, formula);
        } else if (target.isPlain(frame)) {
            // The formula fits its value already.
            frame.set(target.slot(), formula.value(frame));
        } else {
            var value = formula.value(frame);
            target.set(frame, value, formula.type());
        }
    }
}
