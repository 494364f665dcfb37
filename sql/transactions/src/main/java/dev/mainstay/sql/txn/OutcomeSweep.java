package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.ArrayList;
import java.util.function.Predicate;

/// Deletes the records under one catalog prefix that are older than the outcome floor. Runs on the
/// leader, on one thread at a time.
///
/// The records are in the order of hashes, so a pass reads them all. The next pass waits until the
/// floor has passed a share of them, which keeps the reads proportional to the deletions.
final class OutcomeSweep {

    private static final int DELETED_MAX = 2_000;
    private static final int READ_MAX = 50_000;

    /// A pass reads about so many records for each that it deletes.
    private static final int READS_PER_DELETION = 16;

    private final ReplicatedStore store;
    private final byte[] prefix;
    private final Predicate<byte[]> isKept;

    private byte[] next;
    private long keptInPass;
    private long dueAtFloor;

    /// @param isKept tells the records that must outlast the floor
    OutcomeSweep(ReplicatedStore store, byte prefix, Predicate<byte[]> isKept) {
        this.store = store;
        this.prefix = new byte[] {Keyspace.CATALOG, prefix};
        this.isKept = isKept;
        next = this.prefix;
    }

    /// Deletes a batch, and returns whether the pass has more to read.
    boolean deleteBatch() {
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        boolean hasMore = true;
        try (var view = store.open()) {
            long floor = view.outcomeFloor();
            if (floor <= dueAtFloor) {
                return false;
            }
            try (var records = view.records(next, DeadRanges.after(prefix), false)) {
                for (int read = 0; read < READ_MAX && writes.size() < DELETED_MAX; read++) {
                    if (!records.next()) {
                        hasMore = false;
                        break;
                    }
                    var key = Key.copyOf(records.key());
                    long revision = VersionRecords.modRevision(records.value());
                    if (revision < floor && !isKept.test(records.value())) {
                        writes.add(new Write.Delete(key));
                        expects.add(new Expect.AtRevision(key, revision));
                    } else {
                        keptInPass++;
                    }
                    next = key.successor().bytes();
                }
            }
            if (!hasMore) {
                dueAtFloor = floor + keptInPass / READS_PER_DELETION;
                keptInPass = 0;
                next = prefix;
            }
        }
        if (!writes.isEmpty()) {
            var _ = store.commit(new Effects(store.newId(), writes, expects));
        }
        return hasMore;
    }
}
