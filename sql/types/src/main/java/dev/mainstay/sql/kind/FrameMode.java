package dev.mainstay.sql.kind;

/// The unit in which a window frame is measured.
public enum FrameMode {
    ROWS,
    RANGE,
    GROUPS
}
