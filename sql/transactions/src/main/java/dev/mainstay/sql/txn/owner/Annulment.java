package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.SessionPolls;
import java.util.concurrent.TimeUnit;

/// Ensures that a commit can no longer be applied, before the locks that protect it are released.
public final class Annulment {

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Annulment() {}

    /// Retries [ReplicatedStore#annul] until it succeeds or the owner's locks are lost.
    public static void await(ReplicatedStore store, TxnId id, LockOwner owner) {
        while (!owner.isLost()) {
            try {
                store.annul(id);
                return;
            } catch (SqlException _) {
                SessionPolls.park(RETRY_NANOS);
            }
        }
    }
}
