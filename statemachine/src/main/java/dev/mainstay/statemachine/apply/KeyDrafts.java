package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a [KeyDraft] that holds keys. It caches the stored versions that the entry has read,
/// and keeps the entry's writes per revision until they go into the batch. Apply thread only.
final class KeyDrafts {

    /// Later than every revision.
    static final long NOW = Long.MAX_VALUE;

    /// Limits the cache of versions that were only read. A command that fails in the end may have
    /// read more than fits into memory.
    private static final long READ_ONLY_BYTES_MAX = 8L << 20;

    private final StateReader stored;
    private final VersionCache versions;
    private final long storedRevision;
    private final Map<Key, KeyDraft> drafts = new LinkedHashMap<>();

    /// A sorted copy of [#drafts], built at the first range access, since most entries touch single
    /// keys only.
    private @Nullable TreeMap<Key, KeyDraft> sorted;

    /// The ranges that this entry has purged.
    private final List<KeyRange> purged = new ArrayList<>(0);

    /// The size of the versions that were read and not written.
    private long readOnlyBytes;

    private long kvSum;
    private long othersSum;

    KeyDrafts(StateReader stored, VersionCache versions, long storedRevision) {
        this.stored = stored;
        this.versions = versions;
        this.storedRevision = storedRevision;
    }

    @Nullable Version get(Key key) {
        return draft(key).at(NOW);
    }

    /// Like [#get], but caches nothing.
    @Nullable Version getOnce(Key key) {
        return drafts.containsKey(key) || isPurged(key) ? get(key) : stored.get(key);
    }

    /// Returns the revision of this entry's newest change of the key, or 0.
    long changedAt(Key key) {
        var draft = drafts.get(key);
        return draft == null || draft.newest == null ? 0 : draft.newest.revision;
    }

    /// Returns the first key in `range` that this entry changed after `revision`, or null.
    @Nullable Key firstChanged(KeyRange range, long revision) {
        for (var entry : within(range).entrySet()) {
            var newest = entry.getValue().newest;
            if (newest != null && newest.revision > revision) {
                return entry.getKey();
            }
        }
        return null;
    }

    /// Writes a version, or deletes the key if `version` is null. A revision writes a key at most
    /// once.
    void write(Key key, long revision, @Nullable Version version) {
        assert version == null || version.modRevision() == revision
                : key + " gets a version of " + version.modRevision() + " at " + revision;
        var draft = draft(key);
        if (draft.newest == null) {
            readOnlyBytes -= EntryBudget.bytes(key, draft.stored);
        }
        assert draft.newest == null || draft.newest.revision < revision
                : key + " twice at revision " + revision;
        draft.newest = new PendingWrite(revision, version, draft.newest);
    }

    /// Marks a range as empty. Only [#get] honours the mark, which is enough because apply never
    /// scans SQL rows.
    void purge(KeyRange range) {
        purged.add(range);
        drafts.keySet().removeIf(range::contains);
        sorted = null;
        versions.evict(range);
    }

    /// Scans the keys in ascending order as of `revision`, which must be at least the stored
    /// revision. The visitor must not read or write drafts.
    void scan(KeyRange range, long revision, Visitor visitor) {
        assert revision >= storedRevision : revision + " lies before " + storedRevision;
        if (range.isOneKey()) {
            var version = draft(range.from()).at(revision);
            if (version != null) {
                visitor.visit(range.from(), version);
            }
        } else if (!range.isEmpty()) {
            var merge = new Overlay<>(within(range), draft -> draft.at(revision), visitor);
            stored.scan(range, false, merge);
            merge.finish();
        }
    }

    /// Puts the newest versions into the batch.
    void finish(ByteBatch batch) {
        for (var entry : drafts.entrySet()) {
            var draft = entry.getValue();
            if (draft.newest != null) {
                finish(entry.getKey(), draft, draft.newest, batch);
            }
        }
    }

    /// Returns the number of keys held in memory.
    int size() {
        return drafts.size();
    }

    /// Returns the entry's contribution to the hash sum over KV keys. Valid after [#finish].
    long kvSum() {
        return kvSum;
    }

    /// Returns the entry's contribution to the hash sum over all other keys. Valid after [#finish].
    long othersSum() {
        return othersSum;
    }

    private void finish(Key key, KeyDraft draft, PendingWrite newest, ByteBatch batch) {
        var version = newest.version;
        versions.write(key, version);
        if (version != null) {
            batch.put(ColumnFamily.CURRENT, key.bytes(), VersionRecords.record(key, version));
        } else if (draft.stored != null) {
            batch.delete(ColumnFamily.CURRENT, key.bytes());
        }
        long sum =
                (version == null ? 0 : Hash64.of(key, version))
                        - (draft.stored == null ? 0 : Hash64.of(key, draft.stored));
        if (Keyspace.isKv(key)) {
            kvSum += sum;
        } else {
            othersSum += sum;
        }
    }

    private KeyDraft draft(Key key) {
        var draft = drafts.get(key);
        if (draft == null) {
            draft = new KeyDraft(isPurged(key) ? null : versions.get(key));
            readOnlyBytes += EntryBudget.bytes(key, draft.stored);
            if (readOnlyBytes > READ_ONLY_BYTES_MAX) {
                drafts.values().removeIf(other -> other.newest == null);
                sorted = null;
                readOnlyBytes = EntryBudget.bytes(key, draft.stored);
            }
            drafts.put(key, draft);
            if (sorted != null) {
                sorted.put(key, draft);
            }
        }
        return draft;
    }

    private boolean isPurged(Key key) {
        return !purged.isEmpty() && purged.stream().anyMatch(range -> range.contains(key));
    }

    private NavigableMap<Key, KeyDraft> within(KeyRange range) {
        if (range.isEmpty()) {
            return new TreeMap<>();
        }
        if (sorted == null) {
            sorted = new TreeMap<>(drafts);
        }
        var to = range.to();
        return to == null
                ? sorted.tailMap(range.from(), true)
                : sorted.subMap(range.from(), true, to, false);
    }

    /// One key's stored version, and the entry's writes to the key, newest first.
    private static final class KeyDraft {

        private final @Nullable Version stored;
        private @Nullable PendingWrite newest;

        private KeyDraft(@Nullable Version stored) {
            this.stored = stored;
        }

        private @Nullable Version at(long revision) {
            var step = newest;
            while (step != null && step.revision > revision) {
                step = step.older;
            }
            return step == null ? stored : step.version;
        }
    }

    private record PendingWrite(
            long revision, @Nullable Version version, @Nullable PendingWrite older) {}
}
