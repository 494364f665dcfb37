package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Verdict.Conflict;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.IntentChanges;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.LargeTransactions;
import dev.mainstay.statemachine.mvcc.StoredIntent;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of a [Draft] that holds the intents of large transactions. Apply thread only.
///
/// It reads stored rows and the parts that its entry has staged, but nothing else of the batch.
/// [IntentSchedule] postpones the commands for which that is not enough.
final class IntentDrafts {
    /// The old and new records that one entry may move by folding. The first key always fits.
    private static final long FOLDED_BYTES_MAX = 8 << 20;

    private static final byte[] NOTHING = {};
    private static final KeyRange ALL = new KeyRange(Key.copyOf(), null);

    private final ByteReader stored;
    private final ByteBatch batch;
    private final LargeTransactions before;

    /// The transactions that have intents. A change replaces the list, so a loop over it may make
    /// changes.
    private List<IntentSet> sets;

    private List<Long> recent;

    /// The intents that this entry has folded early, as they will be stored.
    private final Map<Key, StoredIntent> foldedEarly = new LinkedHashMap<>();

    /// The parts that this entry has staged, by transaction.
    private final Map<Long, SequencedMap<Key, StoredIntent>> staged = new TreeMap<>();

    private final List<IntentSet> newlyCommitted = new ArrayList<>();

    private long foldedBytes;

    /// The entry's contribution to the digest from the records that it folds.
    private long recordSum;

    /// @param stored the rows as they are stored, without an `IntentOverlay`
    IntentDrafts(ByteReader stored, LargeTransactions before, ByteBatch batch) {
        this.stored = stored;
        this.batch = batch;
        this.before = before;
        sets = before.sets();
        recent = before.recent();
    }

    @Nullable IntentSet find(long txn) {
        return sets.stream().filter(set -> set.txn() == txn).findAny().orElse(null);
    }

    boolean writes(IntentSet set, Key key) {
        return IntentRows.WRITES.find(stored, set, key) != null;
    }

    /// Returns whether this entry has staged a part of the transaction.
    boolean hasStaged(long txn) {
        return staged.containsKey(txn);
    }

    /// Returns whether a commit writes, expects or has read a key of the intents that this entry
    /// has committed.
    boolean touchesNewlyCommitted(Commit commit) {
        for (var set : newlyCommitted) {
            if (commit.writes().stream().anyMatch(write -> writes(set, write.key()))
                    || commit.expects().stream().anyMatch(expect -> writes(set, expect.key()))
                    || commit.ranges().stream()
                            .anyMatch(range -> has(IntentRows.WRITES, set, range))) {
                return true;
            }
        }
        return false;
    }

    /// Returns the committed transaction with the lowest revision, or null if all is folded.
    @Nullable IntentSet oldestCommitted() {
        return sets.stream()
                .filter(IntentSet::isCommitted)
                .min(Comparator.comparingLong(IntentSet::revision))
                .orElse(null);
    }

    /// Stores the next part of a transaction. [#foldEarly] must have accepted each key that it
    /// writes.
    void stage(IntentSet earlier, SequencedMap<Key, StoredIntent> part) {
        long txn = earlier.txn();
        assert !hasStaged(txn) : "one entry stages two parts of " + txn;
        long sum = earlier.sum();
        var victims = new TreeSet<>(earlier.victims());
        for (var entry : part.entrySet()) {
            var intent = entry.getValue();
            var value = intent.encode();
            var kind = intent.isUnfolded() ? IntentRows.WRITES : IntentRows.GUARDS;
            var row = kind.row(txn, entry.getKey());
            batch.put(ColumnFamily.STAGE, row, value);
            sum += intent.isUnfolded() ? IntentRows.hash(row, value) : 0;
            noteClashes(txn, entry.getKey(), intent, victims);
        }
        staged.put(txn, part);
        var last = part.lastEntry().getKey();
        put(earlier.withPart(last).withSum(sum).withVictims(List.copyOf(victims)));
    }

    /// Records which uncommitted transactions the intent's commit aborts, and whose commit aborts
    /// the intent's transaction. A commit cannot find that out itself, since it reads no intents.
    private void noteClashes(long txn, Key key, StoredIntent intent, Set<Long> victims) {
        for (var other : sets) {
            var theirs = other.isCommitted() || other.txn() == txn ? null : intent(other, key);
            if (theirs == null) {
                continue;
            }
            if (aborts(intent, theirs)) {
                victims.add(other.txn());
            }
            if (aborts(theirs, intent) && !other.victims().contains(txn)) {
                put(other.withVictims(with(other.victims(), txn)));
            }
        }
    }

    /// Two writes clash too, so that a key never has two committed intents.
    private static boolean aborts(StoredIntent winner, StoredIntent other) {
        return winner.isUnfolded()
                && (other.isUnfolded() || other.guard().isBrokenBy(!winner.isPut()));
    }

    private @Nullable StoredIntent intent(IntentSet set, Key key) {
        var part = staged.get(set.txn());
        if (part != null && key.compareTo(part.firstEntry().getKey()) >= 0) {
            return part.get(key);
        }
        var write = IntentRows.WRITES.find(stored, set, key);
        return write != null ? write : IntentRows.GUARDS.find(stored, set, key);
    }

    /// Aborts the uncommitted transactions whose expectations a change of the key breaks.
    void abortExpecting(Key key, boolean isDeletion) {
        for (var set : sets) {
            var intent = set.isCommitted() ? null : intent(set, key);
            if (intent != null && intent.guard().isBrokenBy(isDeletion)) {
                discard(set.txn());
            }
        }
    }

    /// Returns whether a committed transaction has intents in the range that await their fold.
    boolean hasCommittedWithin(KeyRange range) {
        return sets.stream().anyMatch(set -> set.isCommitted() && has(set, range));
    }

    boolean hasAnyWithin(KeyRange range) {
        return sets.stream().anyMatch(set -> has(set, range));
    }

    /// Aborts the uncommitted transactions that have an intent in the range.
    void abortWithin(KeyRange range) {
        for (var set : sets) {
            if (!set.isCommitted() && has(set, range)) {
                discard(set.txn());
            }
        }
    }

    private boolean has(IntentSet set, KeyRange range) {
        return has(IntentRows.WRITES, set, range) || has(IntentRows.GUARDS, set, range);
    }

    private boolean has(IntentRows kind, IntentSet set, KeyRange range) {
        if (set.within(range).isEmpty()) {
            return false;
        }
        try (var rows = kind.scan(stored, set, range, false)) {
            return rows.next();
        }
    }

    /// Deletes the intents of a transaction, unless it is committed.
    void discard(long txn) {
        var set = find(txn);
        if (set != null && !set.isCommitted()) {
            IntentRows.WRITES.deleteBelow(set, set.to(), batch);
            IntentRows.GUARDS.deleteBelow(set, set.to(), batch);
            remove(txn);
        }
    }

    /// Makes a transaction's intents visible at `revision`.
    void commit(IntentSet set, long revision) {
        assert !hasStaged(set.txn()) : set + " commits in the entry of its last part";
        assert recent.isEmpty() || recent.getLast() < revision : revision + " follows " + recent;
        set.victims().forEach(this::discard);
        IntentRows.GUARDS.deleteBelow(set, set.to(), batch);
        remove(set.txn());
        put(set.committedAt(revision));
        newlyCommitted.add(set);
        recent = with(recent, revision);
    }

    /// Folds the key's committed intent, if it has one, so that the key can be written again.
    /// Returns false if the entry has folded too much to do so.
    boolean foldEarly(Key key) {
        for (var set : sets) {
            boolean mayHave = set.isCommitted() && !foldedEarly.containsKey(key);
            var intent = mayHave ? IntentRows.WRITES.find(stored, set, key) : null;
            if (intent != null && intent.isUnfolded()) {
                if (foldedBytes >= FOLDED_BYTES_MAX) {
                    return false;
                }
                var folded = intent.folded(fold(key, intent, set.revision()));
                var row = IntentRows.WRITES.row(set.txn(), key);
                batch.put(ColumnFamily.STAGE, row, folded.encode());
                long more =
                        IntentRows.hash(row, folded.encode())
                                - IntentRows.hash(row, intent.encode());
                put(set.withSum(set.sum() + more));
                foldedEarly.put(key, folded);
            }
        }
        return true;
    }

    /// Folds the next intents of a transaction if it is committed, and records their changes.
    void foldNext(long txn, int keysMax) {
        var set = find(txn);
        if (set == null || !set.isCommitted()) {
            return;
        }
        var changes = new ArrayList<KeyChange>();
        long sum = set.sum();
        Key next = null;
        try (var rows = IntentRows.WRITES.scan(stored, set, ALL, false)) {
            while (rows.next()) {
                var row = rows.key();
                var key = IntentRows.key(row);
                if (changes.size() >= keysMax || foldedBytes >= FOLDED_BYTES_MAX) {
                    next = key;
                    break;
                }
                var value = rows.value();
                var intent = StoredIntent.decode(value);
                if (intent.isUnfolded() && foldedEarly.containsKey(key)) {
                    intent = foldedEarly.get(key);
                    value = intent.encode();
                }
                long previous =
                        intent.isUnfolded() ? fold(key, intent, set.revision()) : intent.previous();
                changes.add(new KeyChange(key, intent.isPut(), previous));
                sum -= IntentRows.hash(row, value);
            }
        }
        IntentChanges.put(set.revision(), changes, batch);
        IntentRows.WRITES.deleteBelow(set, next == null ? set.to() : next, batch);
        if (next == null) {
            assert sum == 0 : "the intents do not match their sum: " + set;
            remove(set.txn());
        } else {
            put(set.foldedBelow(next).withSum(sum));
        }
    }

    /// Writes an intent to `current`, and moves the version that it ends to `ended`. Returns the
    /// revision of that version, or 0.
    private long fold(Key key, StoredIntent intent, long revision) {
        var old = stored.get(ColumnFamily.CURRENT, key.bytes());
        var now = intent.record(revision);
        foldedBytes += 4L * key.length() + intent.payload().length;
        if (now != null) {
            batch.put(ColumnFamily.CURRENT, key.bytes(), now);
            recordSum += Hash64.of(key, Version.ofSql(revision, intent.payload()));
        }
        if (old == null) {
            return 0;
        }
        if (now == null) {
            batch.delete(ColumnFamily.CURRENT, key.bytes());
        }
        foldedBytes += old.length;
        recordSum -= Hash64.of(key, VersionRecords.version(key.bytes(), old));
        batch.put(ColumnFamily.ENDED, VersionRecords.ended(revision, key), old);
        if (VersionRecords.isIndexed(revision, now == null)) {
            batch.put(ColumnFamily.ENDED_KEY, VersionRecords.endedKey(key, revision), NOTHING);
        }
        return VersionRecords.modRevision(old);
    }

    /// Returns a conflict if a large transaction has written a key in one of the ranges after
    /// `readAt`, else null.
    @Nullable Conflict check(List<KeyRange> ranges, long readAt) {
        if (ranges.isEmpty() || recent.isEmpty() || recent.getLast() <= readAt) {
            return null;
        }
        var changes = new IntentChanges(stored, before);
        var sorted = ranges.stream().sorted(Comparator.comparing(KeyRange::from)).toList();
        for (long revision : recent) {
            var key = revision > readAt ? changes.firstWithin(revision, sorted) : null;
            if (key != null) {
                return new Conflict(key, revision);
            }
        }
        return null;
    }

    /// Returns the entry's contribution to the hash sum over all keys but etcd's.
    long sum() {
        long sum = recordSum;
        for (var set : sets) {
            sum += set.sum();
        }
        for (var set : before.sets()) {
            sum -= set.sum();
        }
        return sum;
    }

    /// Returns what the new metadata records.
    LargeTransactions finish(long recentBound) {
        if (!recent.isEmpty() && recent.getFirst() <= recentBound) {
            recent = recent.stream().filter(revision -> revision > recentBound).toList();
        }
        return sets.isEmpty() && recent.isEmpty()
                ? LargeTransactions.NONE
                : new LargeTransactions(sets, recent);
    }

    private void put(IntentSet set) {
        sets =
                find(set.txn()) == null
                        ? with(sets, set)
                        : sets.stream().map(one -> one.txn() == set.txn() ? set : one).toList();
    }

    private void remove(long txn) {
        sets =
                sets.stream()
                        .filter(set -> set.txn() != txn)
                        .map(set ->
                                set.withVictims(
                                        set.victims().stream().filter(one -> one != txn).toList()))
                        .toList();
    }

    private static <T> List<T> with(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
