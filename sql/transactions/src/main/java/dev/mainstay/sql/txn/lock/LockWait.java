package dev.mainstay.sql.txn.lock;

/// Whether a lock request waits.
public enum LockWait {
    /// Waits until `lock_timeout`. The victim of a deadlock fails with 40P01.
    BLOCK,
    /// Returns false at once if the lock is not free.
    NEVER
}
