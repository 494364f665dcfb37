package dev.mainstay.sql.service;

/// Locks on numbers that applications choose.
public interface AdvisoryLocks {

    /// Numbers of one 8-byte and of two 4-byte parts never meet.
    record LockNumber(long number, boolean isPair) {}

    /// @param isOfTransaction it ends with the transaction, else with the session or [#unlock]
    /// @param waits whether to wait; without, the answer may be false
    boolean lock(LockNumber id, boolean isShared, boolean isOfTransaction, boolean waits);

    /// Gives one lock of the session back; false if it has none.
    boolean unlock(LockNumber id, boolean isShared);

    void unlockAll();
}
