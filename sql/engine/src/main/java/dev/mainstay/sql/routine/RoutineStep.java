package dev.mainstay.sql.routine;

/// A compiled PL/pgSQL statement. It caches the analysis of its SQL, and so belongs to one session.
abstract class RoutineStep {

    final int line;

    RoutineStep(int line) {
        this.line = line;
    }

    /// Returns PostgreSQL's name for the statement in errors, as in `line 3 at RAISE`.
    abstract String title();

    abstract ControlFlow run(Frame frame);
}
