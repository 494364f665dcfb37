package dev.mainstay.sql.routine;

/// How code goes on behind a step.
enum ControlFlow {
    NEXT,
    /// Out of the loop or block that [Frame#label] names, or the innermost loop.
    EXIT,
    /// To the next round of such a loop.
    CONTINUE,
    RETURN
}
