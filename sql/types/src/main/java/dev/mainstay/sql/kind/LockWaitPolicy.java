package dev.mainstay.sql.kind;

/// What a locking clause does about a row that another transaction has locked. Of two clauses for
/// one table, the later constant wins.
public enum LockWaitPolicy {
    BLOCK,
    SKIP_LOCKED,
    NOWAIT
}
