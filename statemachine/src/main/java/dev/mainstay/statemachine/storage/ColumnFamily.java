package dev.mainstay.statemachine.storage;

/// The column families of a store. One atomic batch may write to all of them. The order is part of
/// the disk format.
public enum ColumnFamily {
    CURRENT,
    ENDED,
    ENDED_KEY,
    CHANGES,
    OUTCOME,
    OUTCOME_AGE,
    STAGE,
    LEASE,
    META
}
