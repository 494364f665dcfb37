package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps writers on older builds out of a locked table, until `Feature.LOCK_TERMS` is in use.
/// Thread-safe.
///
/// A writer on an older node can commit after it has lost its locks, as long as the table's
/// descriptor still has the revision that it read. So before a lock that excludes writers takes
/// effect, the leader rewrites the descriptor to give it a new revision. Once per table is enough,
/// until locks are lost again.
final class DescriptorRenewals {
    private final ReplicatedStore store;

    /// Guarded by `this`. Replaced when locks are lost.
    private Set<Key> renewed = new HashSet<>();

    DescriptorRenewals(ReplicatedStore store) {
        this.store = store;
    }

    /// Forgets all renewals, because some owner has lost its locks.
    synchronized void forget() {
        renewed = new HashSet<>();
    }

    void renew(Key descriptor) {
        Set<Key> known;
        synchronized (this) {
            known = renewed;
            if (known.contains(descriptor)) {
                return;
            }
        }
        boolean isDone = false;
        while (!isDone) {
            isDone = rewrite(descriptor);
        }
        synchronized (this) {
            known.add(descriptor);
        }
    }

    /// Writes a key's value back unchanged. Returns false if another write came in between.
    private boolean rewrite(Key key) {
        var record = store.record(key.bytes());
        if (record == null) {
            return true;
        }
        var value = Arrays.copyOfRange(record, VersionRecords.SQL_HEADER, record.length);
        var effects =
                new ReplicatedStore.Effects(
                        store.newId(),
                        List.of(new Write.Put(key, value)),
                        List.of(new Expect.AtRevision(key, VersionRecords.modRevision(record))));
        return store.commit(effects) == ReplicatedStore.CommitResult.COMMITTED;
    }
}
