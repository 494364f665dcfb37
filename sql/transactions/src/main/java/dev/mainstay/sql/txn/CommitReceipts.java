package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.store.CommitCommands;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.support.Deadline;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a client that has lost its session learn what the session has committed last. Thread-safe.
///
/// Each commit of such a session overwrites the session's *receipt*, and expects that the session
/// has no *fence*. So once the fence is committed, the receipt is final. Unlike an idempotency key,
/// this needs no message of the client before a commit.
public final class CommitReceipts {

    private static final int RECEIPT = 0;
    private static final int FENCE = 1;

    /// The JDBC driver relies on this time.
    private static final Duration RECEIPT_KEPT = Duration.ofHours(1);

    /// A frozen node may still run a statement that it has received, so fences stay much longer.
    private static final Duration FENCE_KEPT = Duration.ofDays(30);

    private static final Duration SWEEP_PAUSE = Duration.ofMinutes(10);
    private static final int FORGOTTEN_MAX = 500;

    private final ReplicatedStore store;

    /// Used only by [#forgetOld], like the next field.
    private Deadline nextSweep = Deadline.in(Duration.ZERO);

    private byte[] sweptUntil = prefix();

    CommitReceipts(ReplicatedStore store) {
        this.store = store;
    }

    /// Makes a transaction's commit store a receipt, if the transaction has written anything.
    ///
    /// @param content is called once, before the commit is proposed, and may refuse it by throwing
    public void attach(Transaction transaction, UUID session, Supplier<byte[]> content) {
        transaction.receipt =
                effects ->
                        effects.and(
                                put(key(session, RECEIPT), content.get()),
                                new Expect.Absent(key(session, FENCE)));
    }

    /// Keeps a session from committing, and returns its last receipt, or null if it has none.
    public byte @Nullable [] fence(UUID session) {
        var writes = List.of(put(key(session, FENCE), new byte[0]));
        while (store.commit(new Effects(store.newId(), writes, List.of()))
                != CommitResult.COMMITTED) {
            Interrupts.check();
        }
        var record = store.record(key(session, RECEIPT).bytes());
        return record == null
                ? null
                : Arrays.copyOfRange(record, VersionRecords.SQL_HEADER + Long.BYTES, record.length);
    }

    /// Returns whether this node has applied the session's fence.
    public boolean isFenced(UUID session) {
        return store.record(key(session, FENCE).bytes()) != null;
    }

    static boolean owns(Key key) {
        var bytes = key.bytes();
        return bytes.length > 1
                && bytes[0] == Keyspace.CATALOG
                && bytes[1] == CatalogPrefix.RECEIPT;
    }

    /// Deletes a batch of old receipts and fences. Called on the leader, by one thread at a time.
    void forgetOld(long nowMicros) {
        if (!nextSweep.hasPassed()) {
            return;
        }
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        long bytes = 0;
        try (var view = store.open();
                var records = view.records(sweptUntil, DeadRanges.after(prefix()), false)) {
            while (writes.size() < FORGOTTEN_MAX && bytes < CommitCommands.PART_BYTES) {
                if (!records.next()) {
                    sweptUntil = prefix();
                    nextSweep = Deadline.in(SWEEP_PAUSE);
                    break;
                }
                var key = Key.copyOf(records.key());
                var record = records.value();
                sweptUntil = key.bytes();
                var kept = key.bytes()[2] == FENCE ? FENCE_KEPT : RECEIPT_KEPT;
                long written = ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER);
                if (nowMicros - written > TimeUnit.MICROSECONDS.convert(kept)) {
                    writes.add(new Write.Delete(key));
                    expects.add(new Expect.AtRevision(key, VersionRecords.modRevision(record)));
                    bytes += record.length;
                }
            }
        }
        if (!writes.isEmpty()) {
            var _ = store.commit(new Effects(store.newId(), writes, expects));
        }
    }

    private Write put(Key key, byte[] content) {
        var value = ByteBuffer.allocate(Long.BYTES + content.length);
        return new Write.Put(key, value.putLong(store.clusterMicros()).put(content).array());
    }

    private static byte[] prefix() {
        return new byte[] {Keyspace.CATALOG, CatalogPrefix.RECEIPT};
    }

    private static Key key(UUID session, int kind) {
        var key = new ByteSink(19).raw(prefix()).int8(kind);
        key.int64(session.getMostSignificantBits()).int64(session.getLeastSignificantBits());
        return Key.wrap(key.toByteArray());
    }
}
