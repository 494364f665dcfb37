package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The lock that makes a replication slot *active*: at most one session of the cluster has it. The
/// leader keeps it like an advisory lock, so it outlasts a change of leader, and is free soon after
/// its node has died. Belongs to one thread.
public final class SlotLock implements AutoCloseable {

    private final OwnedLocks owner;

    private SlotLock(OwnedLocks owner) {
        this.owner = owner;
    }

    /// Takes the lock of a slot, which need not exist. Returns null if another session has the
    /// lock.
    public static @Nullable SlotLock tryTake(
            TransactionManager transactions, int processId, String slot) {
        var owner =
                new OwnedLocks(
                        transactions.lockOwners(),
                        processId,
                        false,
                        () -> LockOwner.DEFAULT_DEADLOCK_MILLIS);
        boolean isTaken = false;
        try {
            isTaken =
                    owner.take(
                            new LockRequest(key(slot), RowLockMode.UPDATE.mode()), LockWait.NEVER);
            return isTaken ? new SlotLock(owner) : null;
        } finally {
            if (!isTaken) {
                owner.release();
            }
        }
    }

    public static Key key(String slot) {
        long hash =
                UUID.nameUUIDFromBytes(slot.getBytes(StandardCharsets.UTF_8))
                        .getMostSignificantBits();
        return Key.wrap(
                ByteBuffer.allocate(LockRequest.ADVISORY_BYTES)
                        .put(LockRequest.ADVISORY)
                        .put(LockRequest.SLOT)
                        .putLong(hash)
                        .array());
    }

    /// Returns whether a lock in the leader's table is that of a slot.
    public static boolean matches(LockStatus lock) {
        return LockRequest.isSlot(lock.request().key());
    }

    /// Returns false if another session may have had the lock. Waits for a leader while that is in
    /// doubt, and fails with 57P03 if there is none.
    public boolean isKept() {
        try {
            owner.checkAtEnd();
            return true;
        } catch (SqlException e) {
            if (owner.hasLost()) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        owner.release();
    }
}
