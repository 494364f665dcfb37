package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The stored state of idempotency keys. Thread-safe.
///
/// A key has at most one record, like an entry of a unique index. An empty record says that a
/// transaction has committed with the key. Any other record is a *fence*, which [#outcome] writes.
/// A commit expects the record as it was when the transaction set the key ([TransactionKeys]). So
/// of two attempts only one commits, and none that was open when a fence came.
public final class IdempotencyKeys {

    /// A fence outlasts the outcomes, because a frozen node may still commit much later.
    private static final long FENCE_KEPT_MICROS = TimeUnit.DAYS.toMicros(30);

    final ReplicatedStore store;
    final DatabaseWideKeys databaseWide;
    private final OutcomeSweep sweep;

    /// A key's record as this node has it.
    ///
    /// @param unchanged fails once the record changes
    /// @param fencedAt the LSN at which the key's outcome was asked for last; -1 without a fence
    record State(Expect unchanged, boolean isCommitted, long fencedAt) {}

    IdempotencyKeys(ReplicatedStore store) {
        this.store = store;
        databaseWide = new DatabaseWideKeys(store);
        sweep = new OutcomeSweep(store, CatalogPrefix.IDEMPOTENCY_KEY, this::isRecentFence);
    }

    /// Returns the keys of a transaction that has none yet.
    public TransactionKeys begin() {
        return new TransactionKeys(this);
    }

    /// Returns whether nodes may still run that know a key by its database alone.
    boolean isUpgrading() {
        return !store.allows(Feature.KEYS_OF_ROLES);
    }

    State state(IdempotencyKey key) {
        var stored = key.stored();
        var record = store.record(stored.bytes());
        if (record == null) {
            return new State(new Expect.Absent(stored), databaseWide.isCommitted(key), -1);
        }
        var unchanged = new Expect.AtRevision(stored, VersionRecords.modRevision(record));
        if (!isFence(record)) {
            return new State(unchanged, true, -1);
        }
        long lsn = ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER + Long.BYTES);
        return new State(unchanged, databaseWide.isCommitted(key), lsn);
    }

    static Write committed(Key stored) {
        return new Write.Put(stored, new byte[0]);
    }

    /// Keeps the open attempts with a key from committing, and returns the outcome of all attempts
    /// so far. Returns null if a commit with the key may have been forgotten or lost.
    ///
    /// @param since an LSN that the cluster had reached before the first attempt's commit
    public @Nullable TransactionStatus outcome(IdempotencyKey key, long since) {
        if (isUpgrading()) {
            databaseWide.annul(key);
        }
        store.open(Recency.STRICT).close();
        for (var state = state(key); !state.isCommitted; state = state(key)) {
            var fence = new ByteSink(16).int64(store.clusterMicros()).int64(store.lsn());
            List<Write> writes = List.of(new Write.Put(state.unchanged.key(), fence.toByteArray()));
            var effects = new Effects(store.newId(), writes, List.of(state.unchanged));
            if (store.commit(effects) == CommitResult.COMMITTED) {
                return remembersAllAfter(since) ? TransactionStatus.ABORTED : null;
            }
            Interrupts.check();
        }
        return TransactionStatus.COMMITTED;
    }

    /// Returns whether every key that was committed after an LSN still has its record.
    private boolean remembersAllAfter(long lsn) {
        try (var view = store.open()) {
            long floor = view.outcomeFloor();
            long forgotten = floor <= 1 ? 0 : view.history().lsnFrom(floor);
            return lsn >= Math.max(forgotten, Forks.lastEnd(view)) && lsn <= view.position().lsn();
        }
    }

    /// Deletes a batch of old records, and returns whether there may be more. Called on the leader,
    /// by one thread at a time.
    boolean forgetOld() {
        boolean hasMore = databaseWide.forgetOld();
        return sweep.deleteBatch() || hasMore;
    }

    private static boolean isFence(byte[] record) {
        return record.length > VersionRecords.SQL_HEADER;
    }

    private boolean isRecentFence(byte[] record) {
        return isFence(record)
                && store.clusterMicros()
                                - ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER)
                        < FENCE_KEPT_MICROS;
    }
}
