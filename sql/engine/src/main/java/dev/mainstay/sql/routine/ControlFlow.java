package dev.mainstay.sql.routine;

/// Where execution continues after a statement.
enum ControlFlow {
    NEXT,
    /// Leave the loop or block that [Frame#label] names, or else the innermost loop.
    EXIT,
    /// Start the next iteration of the loop that [Frame#label] names, or else of the innermost
    /// loop.
    CONTINUE,
    RETURN
}
