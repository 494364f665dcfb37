package dev.mainstay.sql.kind;

/// The rows of MERGE's join to which a WHEN clause applies.
public enum MergeMatch {
    MATCHED,

    /// A target row that no source row matches.
    NOT_MATCHED_BY_SOURCE,

    /// A source row that matches no target row.
    NOT_MATCHED_BY_TARGET;

    public boolean hasSource() {
        return this != NOT_MATCHED_BY_SOURCE;
    }

    public boolean hasTarget() {
        return this != NOT_MATCHED_BY_TARGET;
    }
}
