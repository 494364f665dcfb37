package dev.mainstay.sql.routine;

/// An expression and the target that receives its value.
record Assignment(AssignmentTarget target, RoutineExpression expression) {

    void run(Frame frame) {
        if (target.isNested()) {
            target.store(frame, expression);
        } else if (target.isScalar(frame)) {
            // The expression already coerces its value to the variable's type.
            frame.set(target.slot(), expression.value(frame));
        } else {
            var value = expression.value(frame);
            target.set(frame, value, expression.type());
        }
    }
}
