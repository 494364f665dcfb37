package dev.mainstay.sql.txn.lock;

/// What a member knows about the grants of an earlier term that conflict with certain locks.
public enum PastGrants {
    /// The member led in that term, and granted no such lock.
    NONE,
    CONFLICTING,
    /// The member did not lead in that term, or has forgotten its grants.
    UNKNOWN
}
