package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The keys and ranges that a transaction depends on. They travel with its commit and are validated
/// when the commit is applied. Not thread-safe.
public final class ReadSet {

    private final ReplicatedStore store;
    private final WriteBuffer buffer;
    private final PrivateRanges privateRanges;
    private final Map<Key, Expect> keys = new HashMap<>();
    private final List<KeyRange> ranges = new ArrayList<>();

    /// The revision since which no range may have changed.
    private long rangesAt;

    /// The undo log of `keys`, for savepoints.
    private final List<Change> changes = new ArrayList<>();

    /// Whether a savepoint has been set, so that the undo log is needed.
    private boolean isMarked;

    private record Change(Key key, @Nullable Expect before) {}

    /// A savepoint of the read set.
    record State(int changes, int ranges, long rangesAt) {}

    /// @param privateRanges ranges that no other transaction can change, and that need no
    ///   validation
    ReadSet(ReplicatedStore store, WriteBuffer buffer, PrivateRanges privateRanges) {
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
        if (buffer.get(key) == null) {
            addRecord(key, store.record(key));
        }
    }

    /// Makes the commit fail with 40001 unless the key still exists.
    public void expectPresent(byte[] key) {
        if (buffer.get(key) == null) {
            add(new Expect.Present(Key.wrap(key)));
        }
    }

    /// Makes the commit fail with 40001 if the key exists.
    public void expectAbsent(byte[] key) {
        if (buffer.get(key) == null) {
            add(new Expect.Absent(Key.wrap(key)));
        }
    }

    /// Makes the commit fail with 40001 if anything in the range changes from now on.
    public void expectUnchanged(byte[] from, byte[] to) {
        try (var now = store.open()) {
            addRange(new KeyRange(Key.wrap(from), Key.wrap(to)), now.position().revision());
        }
    }

    /// Returns the 40001 error for a concurrent "update" or "delete".
    static SqlException concurrentChange(String change) {
        return new SqlException(
                SqlState.T_R_SERIALIZATION_FAILURE,
                "could not serialize access due to concurrent " + change);
    }

    /// The error of a SERIALIZABLE transaction whose reads another transaction has overwritten.
    static SqlException readsChanged() {
        return new SqlException(
                        SqlState.T_R_SERIALIZATION_FAILURE,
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
    static long revision(byte @Nullable [] record) {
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
        if (privateRanges.contains(expect.key().bytes())) {
            return;
        }
        var before = keys.putIfAbsent(expect.key(), expect);
        if (before instanceof Expect.Present) {
            keys.put(expect.key(), expect);
        }
        if (isMarked && (before == null || before instanceof Expect.Present)) {
            changes.add(new Change(expect.key(), before));
        }
    }

    State mark() {
        isMarked = true;
        return new State(changes.size(), ranges.size(), rangesAt);
    }

    /// Removes everything that was added since the savepoint.
    void rollbackTo(State state) {
        while (changes.size() > state.changes) {
            var change = changes.removeLast();
            if (change.before == null) {
                keys.remove(change.key);
            } else {
                keys.put(change.key, change.before);
            }
        }
        ranges.subList(state.ranges, ranges.size()).clear();
        rangesAt = state.rangesAt;
    }

    /// Updates an expectation after this transaction itself caused the key's new revision.
    void renew(Key key, long before, long now) {
        if (keys.get(key) instanceof Expect.AtRevision at && at.revision() == before) {
            keys.put(key, new Expect.AtRevision(key, now));
        }
    }

    /// Expects that the range has not changed since `revision`.
    void addRange(KeyRange range, long revision) {
        rangesAt = ranges.isEmpty() ? revision : Math.min(rangesAt, revision);
        ranges.add(range);
    }

    /// Whether the transaction has read this key, alone or as part of a range.
    boolean covers(byte[] key) {
        var stored = Key.wrap(key);
        return keys.containsKey(stored)
                || ranges.stream().anyMatch(range -> range.contains(stored));
    }

    List<Expect> keys() {
        return new ArrayList<>(keys.values());
    }

    List<KeyRange> ranges() {
        return ranges;
    }

    long rangesAt() {
        return rangesAt;
    }
}
