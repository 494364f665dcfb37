package dev.mainstay.sql.txn;

/// How long a lock is waited for.
public enum Wait {
    /// Until `lock_timeout`; 40P01 for whoever closes a circle.
    BLOCK,
    /// Not at all: the answer is false.
    NEVER
}
