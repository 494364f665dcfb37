package dev.mainstay.sql.kind;

/// The start or the end of a window frame.
public enum FrameBound {
    UNBOUNDED_PRECEDING,
    OFFSET_PRECEDING,
    CURRENT_ROW,
    OFFSET_FOLLOWING,
    UNBOUNDED_FOLLOWING
}
