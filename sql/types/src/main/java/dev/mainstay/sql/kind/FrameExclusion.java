package dev.mainstay.sql.kind;

/// The EXCLUDE clause of a window frame.
public enum FrameExclusion {
    NO_OTHERS,
    CURRENT_ROW,
    GROUP,
    TIES
}
