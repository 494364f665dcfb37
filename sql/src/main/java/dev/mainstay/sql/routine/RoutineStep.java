package dev.mainstay.sql.routine;

/// A step of translated code. It keeps what it learns about the SQL in it, and so belongs to one
/// session.
abstract class RoutineStep {

    final int line;

    RoutineStep(int line) {
        this.line = line;
    }

    /// What PostgreSQL calls it in errors, as in `line 3 at RAISE`.
    abstract String title();

    abstract ControlFlow run(Frame frame);
}
