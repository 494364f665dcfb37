package dev.mainstay.sql.ast;

/// The form of a partition's bound. The default partition has NONE.
public enum PartitionStrategy {
    NONE,
    HASH,
    LIST,
    RANGE
}
