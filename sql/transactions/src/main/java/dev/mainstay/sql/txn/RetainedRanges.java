package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// The ranges of dropped, truncated and rewritten tables that readers of the past and replication
/// slots may still need. A [DeadRanges#RETAINED] marker names each range, and the marker's revision
/// is that of the drop. The leader *releases* a range by making it one of the [DeadRanges].
///
/// Used by one thread at a time.
public final class RetainedRanges {

    /// The most ranges that one commit releases.
    private static final int BATCH = Thresholds.of(1_000, 2);

    /// A survey reads all markers, so the next one waits this many times as long as it took.
    private static final int PAUSE_FACTOR = 50;

    private record Range(byte[] marker, byte[] to, long revision, long bytes, boolean isUnneeded) {}

    private final TransactionManager transactions;
    private long bytes;
    private Deadline due = Deadline.now();

    public RetainedRanges(TransactionManager transactions) {
        this.transactions = transactions;
    }

    /// Marks a range whose table a transaction drops, truncates or rewrites. The caller must hold
    /// the table's lock, so that no other transaction writes the range.
    ///
    /// @param isRetained false if nobody can read the table's past
    public static void discard(
            Transaction transaction, byte[] from, byte[] to, boolean isRetained) {
        if (isRetained && !transaction.privateRanges().contains(from)) {
            transaction.put(DeadRanges.key(DeadRanges.RETAINED, from), to);
        } else {
            transaction.put(DeadRanges.key(DeadRanges.DEAD, from), to);
        }
    }

    /// Returns roughly how much disk space the ranges took after the last [#release].
    public long bytes() {
        return bytes;
    }

    /// Returns whether periodic work should call [#release] again.
    public boolean isDue() {
        return due.hasPassed();
    }

    /// Releases a batch of the ranges that were dropped at or before revision `floor`. Also
    /// releases ranges that exceed `bytesMax` by themselves, and then the oldest until the rest
    /// fits.
    ///
    /// @param logFloor the revision up to which no slot needs the pieces of change logs
    public void release(long floor, long logFloor, long bytesMax) {
        long begun = System.nanoTime();
        var released = new ArrayList<Range>();
        for (var range : survey(floor, logFloor, bytesMax)) {
            if (range.isUnneeded || bytes > bytesMax) {
                released.add(range);
                bytes -= range.bytes;
            }
        }
        long pause = released.size() == BATCH ? 0 : PAUSE_FACTOR * (System.nanoTime() - begun);
        due = Deadline.in(Duration.ofNanos(pause));
        if (!released.isEmpty()) {
            commit(released);
        }
    }

    /// Adds up the sizes of all ranges, and returns those that go first, in that order.
    private List<Range> survey(long floor, long logFloor, long bytesMax) {
        var order =
                Comparator.<Range, Boolean>comparing(
                                range -> range.bytes <= bytesMax && !range.isUnneeded)
                        .thenComparingLong(Range::revision);
        var first = new PriorityQueue<>(order.reversed());
        var store = transactions.store();
        var kind = DeadRanges.key(DeadRanges.RETAINED, new byte[0]);
        bytes = 0;
        try (var view = store.open();
                var markers = view.records(kind, DeadRanges.after(kind), false)) {
            while (markers.next()) {
                var key = markers.key();
                var version = VersionRecords.version(key, markers.value());
                long size = store.sizeOf(DeadRanges.from(key), version.value());
                bytes += size;
                long revision = version.modRevision();
                boolean isUnneeded =
                        revision <= floor
                                || (revision <= logFloor && isLogWithoutDdl(view, key, revision));
                first.add(new Range(key, version.value(), revision, size, isUnneeded));
                if (first.size() > BATCH) {
                    first.remove();
                }
            }
        }
        return first.stream().sorted(order).toList();
    }

    /// Only slots read such a log. The undo procedures also read the logs that have DDL.
    private static boolean isLogWithoutDdl(ReadView view, byte[] marker, long revision) {
        return Keyspace.isChangeLogPiece(DeadRanges.from(marker))
                && view.history().written(Keyspace.CATALOG_EPOCH, revision) == null;
    }

    /// A conflict means that another leader has released one of the ranges; the next survey sees
    /// that.
    private void commit(List<Range> released) {
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        for (var range : released) {
            var marker = Key.wrap(range.marker);
            expects.add(new Expect.AtRevision(marker, range.revision));
            writes.add(new Write.Delete(marker));
            var dead = DeadRanges.key(DeadRanges.DEAD, DeadRanges.from(range.marker));
            writes.add(new Write.Put(Key.wrap(dead), range.to));
        }
        writes.sort(Comparator.comparing(Write::key));
        var store = transactions.store();
        var _ = store.commit(new ReplicatedStore.Effects(store.newId(), writes, expects));
    }
}
