package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The keys and ranges that a transaction depends on. They travel with its commit and are validated
/// when the commit is applied. Not thread-safe.
///
/// Each expectation of a key is a version in a [SpillMap], so adding one reads no file. Its tag is
/// [#PRESENT], [#ABSENT], or [#AT_REVISION] plus the revision.
public final class ReadSet {

    private static final long PRESENT = 0;
    private static final long ABSENT = 1;
    private static final long AT_REVISION = 2;

    private final ReplicatedStore store;
    private final WriteBuffer buffer;
    private final PrivateRanges privateRanges;
    private final SpillMap keys;
    final ReadRanges ranges;

    /// A savepoint of the read set.
    record State(long keys, ReadRanges.State ranges) {}

    /// @param privateRanges ranges that no other transaction can change, and that need no
    ///   validation
    /// @param heapLimit the bytes of keys, and of ranges, on the heap at which they spill
    ReadSet(
            ReplicatedStore store,
            WriteBuffer buffer,
            PrivateRanges privateRanges,
            TempDirectory temp,
            long heapLimit) {
        keys = new SpillMap(heapLimit, temp);
        ranges = new ReadRanges(temp, heapLimit);
        this.store = store;
        this.buffer = buffer;
        this.privateRanges = privateRanges;
    }

    /// Makes the commit fail with 40001 unless the key's newest version still has `revision`. Does
    /// nothing for revision 0, which stands for the transaction's own write.
    public void expectRevision(byte[] key, long revision) {
        if (revision != 0) {
            add(new Expect.AtRevision(Key.wrap(key), revision));
        }
    }

    /// Makes the commit fail with 40001 if the key is inserted, changed or deleted from now on.
    public void expectCurrent(byte[] key) {
        if (!buffer.contains(key)) {
            addRecord(key, store.record(key));
        }
    }

    /// Makes the commit fail with 40001 unless the key still exists.
    public void expectPresent(byte[] key) {
        if (!buffer.contains(key)) {
            add(new Expect.Present(Key.wrap(key)));
        }
    }

    /// Makes the commit fail with 40001 if the key exists.
    public void expectAbsent(byte[] key) {
        if (!buffer.contains(key)) {
            add(new Expect.Absent(Key.wrap(key)));
        }
    }

    /// Returns the 40001 error for a concurrent "update" or "delete".
    static SqlException concurrentChange(String change) {
        return SqlErrors.serializationFailure(
                "could not serialize access due to concurrent " + change);
    }

    /// The error of a SERIALIZABLE transaction whose reads another transaction has overwritten.
    static SqlException readsChanged() {
        return SqlErrors.serializationFailure(
                        "could not serialize access due to read/write dependencies among"
                                + " transactions")
                .withHint("The transaction might succeed if retried.");
    }

    /// Enforces "first committer wins": throws 40001 if a transaction with a fixed snapshot locks a
    /// row that has changed since the snapshot.
    ///
    /// @param known the key's record in the snapshot
    static void checkUnchanged(
            byte @Nullable [] record, byte @Nullable [] known, RowLockMode strength) {
        if (revision(record) != revision(known)
                && (strength.mode() > RowLockMode.KEY_SHARE.mode() || record == null)) {
            // PostgreSQL names a deletion only to a statement that writes the row.
            boolean isWriter = strength == RowLockMode.REMOVAL || strength == RowLockMode.REWRITE;
            throw concurrentChange(record == null && isWriter ? "delete" : "update");
        }
    }

    /// Returns the revision of a stored record, or 0 for null.
    public static long revision(byte @Nullable [] record) {
        return record == null ? 0 : VersionRecords.modRevision(record);
    }

    /// Expects the key to keep this record, or to stay absent if the record is null.
    void addRecord(byte[] key, byte @Nullable [] record) {
        var stored = Key.wrap(key);
        add(
                record == null
                        ? new Expect.Absent(stored)
                        : new Expect.AtRevision(stored, VersionRecords.modRevision(record)));
    }

    /// Adds an expectation. The first expectation for a key stays, unless it only requires that the
    /// key exists.
    void add(Expect expect) {
        var key = expect.key().bytes();
        long tag =
                switch (expect) {
                    case Expect.Present _ -> PRESENT;
                    case Expect.Absent _ -> ABSENT;
                    case Expect.AtRevision at -> AT_REVISION + at.revision();
                    case Expect.WrittenBy _ ->
                            throw new IllegalArgumentException("Predecessors keeps " + expect);
                };
        if (!privateRanges.contains(key)
                && keys.findOnHeap(key, earlier -> earlier != PRESENT || tag == PRESENT) == null) {
            keys.put(key, tag, null);
        }
    }

    State mark() {
        return new State(keys.mark(), ranges.mark());
    }

    /// Removes everything that was added since the savepoint. Not for SERIALIZABLE, whose ranges
    /// may have been coarsened.
    void rollbackTo(State state) {
        keys.rollbackTo(state.keys);
        ranges.rollbackTo(state.ranges);
    }

    /// Adds a range that a SERIALIZABLE transaction has scanned at a position.
    void addScanned(KeyRange range, Position position) {
        if (!privateRanges.contains(range.from().bytes())) {
            ranges.addScanned(range, position);
        }
    }

    /// Whether the transaction has read this key, alone or as part of a range.
    boolean covers(byte[] key) {
        return keys.findTag(key, SpillMap.NEWEST) != SpillMap.NO_TAG
                || ranges.containsAny(new TreeSet<>(List.of(Key.wrap(key))));
    }

    /// Returns the expectation of each key, in ascending order.
    Iterator<Expect> keys() {
        var cursor = keys.cursor(new byte[0], null, false);
        long[] chosen = new long[1];
        LongPredicate choose =
                tag -> {
                    chosen[0] = tag != PRESENT || chosen[0] == SpillMap.NO_TAG ? tag : chosen[0];
                    return false;
                };
        return cursor.iterator(key -> {
            chosen[0] = SpillMap.NO_TAG;
            cursor.take(key, choose);
            return chosen[0] == SpillMap.NO_TAG ? null : expectation(Key.wrap(key), chosen[0]);
        });
    }

    private static Expect expectation(Key key, long tag) {
        if (tag < AT_REVISION) {
            return tag == PRESENT ? new Expect.Present(key) : new Expect.Absent(key);
        }
        return new Expect.AtRevision(key, tag - AT_REVISION);
    }

    boolean hasSpilled() {
        return keys.hasSpilled();
    }

    void close() {
        keys.close();
        ranges.close();
    }
}
