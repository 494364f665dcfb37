package dev.mainstay.sql.ast;

/// What happens to objects that depend on a dropped one. RESTRICT is the default.
public enum DropBehavior {
    RESTRICT,
    CASCADE
}
