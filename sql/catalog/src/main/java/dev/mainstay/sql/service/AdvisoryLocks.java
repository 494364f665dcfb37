package dev.mainstay.sql.service;

/// A session's advisory locks, for `pg_advisory_lock()` and its relatives.
public interface AdvisoryLocks {

    /// The key of a lock. A single 8-byte key never conflicts with a pair of 4-byte keys.
    record LockNumber(long number, boolean isPair) {}

    /// Takes a lock. Returns false if it is not free and `waits` is false.
    ///
    /// @param isOfTransaction whether the lock ends with the transaction, rather than with the
    ///   session or [#unlock]
    boolean lock(LockNumber id, boolean isShared, boolean isOfTransaction, boolean waits);

    /// Releases a session lock once. Returns false if the session does not hold it.
    boolean unlock(LockNumber id, boolean isShared);

    void unlockAll();
}
