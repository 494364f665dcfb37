package dev.mainstay.sql.ast;

/// When a trigger fires, relative to the write.
public enum TriggerTiming {
    BEFORE,
    AFTER,
    INSTEAD_OF
}
