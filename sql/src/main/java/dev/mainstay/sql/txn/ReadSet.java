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

/// What a transaction relied on, to be checked when its commit is applied. One thread.
public final class ReadSet {

    private final ReplicatedStore replica;
    private final WriteBuffer buffer;
    private final PrivateRanges fresh;
    private final Map<Key, Expect> keys = new HashMap<>();
    private final List<KeyRange> ranges = new ArrayList<>();

    /// The revision since which no range may have changed.
    private long rangesAt;

    /// What was expected of rows before it was changed, for going back.
    private final List<Change> changes = new ArrayList<>();

    /// Whether anybody may want to go back.
    private boolean isMarked;

    private record Change(Key key, @Nullable Expect before) {}

    /// What [#rollbackTo] needs.
    record State(int changes, int ranges, long rangesAt) {}

    /// @param fresh nobody else changes what lies there
    ReadSet(ReplicatedStore replica, WriteBuffer buffer, PrivateRanges fresh) {
        this.replica = replica;
        this.buffer = buffer;
        this.fresh = fresh;
    }

    /// Makes the commit fail with 40001 unless the key's newest version still has `revision`. Does
    /// nothing for revision 0, which stands for the transaction's own write.
    public void expectRevision(byte[] key, long revision) {
        if (revision != 0) {
            on(new Expect.AtRevision(Key.wrap(key), revision));
        }
    }

    /// Makes the commit fail with 40001 if the key is inserted, changed or deleted from now on.
    public void expectSeen(byte[] key) {
        if (buffer.get(key) == null) {
            onRecord(key, replica.record(key));
        }
    }

    /// Makes the commit fail with 40001 unless the key still exists.
    public void expectPresent(byte[] key) {
        if (buffer.get(key) == null) {
            on(new Expect.Present(Key.wrap(key)));
        }
    }

    /// Makes the commit fail with 40001 if the key exists.
    public void expectAbsent(byte[] key) {
        if (buffer.get(key) == null) {
            on(new Expect.Absent(Key.wrap(key)));
        }
    }

    /// Makes the commit fail with 40001 if anything in the range changes from now on.
    public void expectUnchanged(byte[] from, byte[] to) {
        try (var now = replica.open()) {
            onRange(new KeyRange(Key.wrap(from), Key.wrap(to)), now.position().revision());
        }
    }

    /// What is known to be so before the commit says it.
    static SqlException broken(String change) {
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

    /// First committer wins: whoever reads a fixed view may not change what changed behind it.
    ///
    /// @param known what the view shows of the key
    static void checkUnchanged(
            byte @Nullable [] record, byte @Nullable [] known, Strength strength) {
        if (revision(record) != revision(known)
                && (strength.mode() > Strength.KEY_SHARE.mode() || record == null)) {
            // PostgreSQL names a deletion only to a statement that writes the row.
            boolean isWriter = strength == Strength.REMOVAL || strength == Strength.REWRITE;
            throw broken(record == null && isWriter ? "delete" : "update");
        }
    }

    /// Of a stored record; 0 for none.
    static long revision(byte @Nullable [] record) {
        return record == null ? 0 : VersionRecords.modRevision(record);
    }

    /// The key is still as this record shows it; null: it is absent.
    void onRecord(byte[] key, byte @Nullable [] record) {
        var stored = Key.wrap(key);
        on(
                record == null
                        ? new Expect.Absent(stored)
                        : new Expect.AtRevision(stored, VersionRecords.modRevision(record)));
    }

    /// The first expectation holds, but for one that only needs the key to exist.
    void on(Expect expect) {
        if (fresh.contains(expect.key().bytes())) {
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

    /// Forgets what was relied on since.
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

    /// A key has a new revision that nobody else gave it.
    void renew(Key key, long before, long now) {
        if (keys.get(key) instanceof Expect.AtRevision at && at.revision() == before) {
            keys.put(key, new Expect.AtRevision(key, now));
        }
    }

    /// The range did not change since `revision`.
    void onRange(KeyRange range, long revision) {
        rangesAt = ranges.isEmpty() ? revision : Math.min(rangesAt, revision);
        ranges.add(range);
    }

    /// Whether the transaction has looked for this key, by itself or in a range.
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
