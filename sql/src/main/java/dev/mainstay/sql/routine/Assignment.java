package dev.mainstay.sql.routine;

/// An expression and the target that receives its value.
record Assignment(AssignmentTarget target, RoutineExpression formula) {

    void run(Frame frame) {
        if (target.isInside()) {
            target.store(frame, formula);
        } else if (target.isPlain(frame)) {
            // The expression already coerces its value to the variable's type.
            frame.set(target.slot(), formula.value(frame));
        } else {
            var value = formula.value(frame);
            target.set(frame, value, formula.type());
        }
    }
}
