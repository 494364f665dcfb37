package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.owner.LockLoss;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// The transactions that have shown their ids to SQL and have not ended. Each has a marker in the
/// store, which its commit deletes, and the marker's revision gives its id. So ids rise across the
/// cluster, and every snapshot of every node has the markers of the ids that it does not show.
///
/// A marker's key ends with the number that its transaction has announced to the leader.
public final class RunningTransactions {
    private static final long FIRST_ID = (long) TxnId.REVISION_INCARNATION << TxnId.COUNTER_BITS;

    private static final byte[] FROM = {Keyspace.CATALOG, CatalogPrefix.RUNNING_TRANSACTION};

    /// How long a rollback waits for the deletion of its marker.
    private static final long DELETION_MILLIS = 1_000;

    /// The ids that a snapshot does not show: those in `running`, and all from `next` on.
    public record Hidden(NavigableSet<Long> running, long next) {}

    private RunningTransactions() {}

    static Key marker(long announced) {
        return Key.wrap(
                ByteBuffer.allocate(FROM.length + Long.BYTES).put(FROM).putLong(announced).array());
    }

    /// Stores a marker, and returns the id for its transaction.
    static long add(ReplicatedStore store, Key marker) {
        List<Write> writes = List.of(new Write.Put(marker, new byte[0]));
        var _ = store.commit(new ReplicatedStore.Effects(store.newId(), writes, List.of()));
        var record = store.record(marker.bytes());
        if (record == null) {
            throw LockLoss.error();
        }
        return FIRST_ID + VersionRecords.modRevision(record);
    }

    /// Deletes the marker of a transaction that has proposed no commit. Never fails.
    static void remove(ReplicatedStore store, Key marker) {
        List<Write> writes = List.of(new Write.Delete(marker));
        try {
            var effects = new ReplicatedStore.Effects(store.newId(), writes, List.of());
            var _ = store.commit(effects.within(DELETION_MILLIS));
        } catch (SqlException _) {
            // The leader deletes the marker later.
        }
    }

    /// Deletes the markers of transactions that have ended. Their commits would fail then.
    static void abandon(Transaction transaction, LongPredicate isOver) {
        try (var markers = transaction.scan(FROM, DeadRanges.after(FROM), false)) {
            while (markers.next()) {
                if (isOver.test(ByteBuffer.wrap(markers.key()).getLong(FROM.length))) {
                    transaction.delete(markers.key());
                }
            }
        }
    }

    /// Returns the ids that the snapshot of a transaction's current statement does not show.
    public static Hidden hiddenFrom(Transaction transaction) {
        var running = new TreeSet<Long>();
        try (var markers = transaction.scanCommitted(FROM, DeadRanges.after(FROM))) {
            while (markers.next()) {
                running.add(FIRST_ID + markers.revision());
            }
        }
        return new Hidden(
                running, FIRST_ID + transaction.snapshots().view().position().revision() + 1);
    }
}
