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

/// The keys that one entry has read or written, over the stored state: each stored version is read
/// once, and what the entry's transactions wrote is kept per revision until all is put in the
/// batch. Apply thread.
final class KeyDrafts {

    /// Later than every revision.
    static final long NOW = Long.MAX_VALUE;

    /// Versions that were only read are kept, so that they need not be read again, but only up to
    /// this size: a command that is refused in the end may have read more than fits into memory.
    private static final long LOOKED_AT_BYTES_MAX = 8L << 20;

    private final StateReader stored;
    private final NewestVersions versions;
    private final long storedRevision;
    private final Map<Key, Draft> drafts = new LinkedHashMap<>();

    /// The same, sorted. Made when somebody asks for a range, since most entries write single keys
    /// only.
    private @Nullable TreeMap<Key, Draft> sorted;

    /// What the entry has taken away as a whole.
    private final List<KeyRange> purged = new ArrayList<>(0);

    /// Of those that were read and not written.
    private long lookedAtBytes;

    private long kvSum;
    private long othersSum;

    KeyDrafts(StateReader stored, NewestVersions versions, long storedRevision) {
        this.stored = stored;
        this.versions = versions;
        this.storedRevision = storedRevision;
    }

    @Nullable Version get(Key key) {
        return draft(key).at(NOW);
    }

    /// The revision of the newest change of the key by this entry, or 0.
    long changedAt(Key key) {
        var draft = drafts.get(key);
        return draft == null || draft.newest == null ? 0 : draft.newest.revision;
    }

    /// The first key in `range` that the entry itself changed after `revision`, or null.
    @Nullable Key firstChanged(KeyRange range, long revision) {
        for (var entry : within(range).entrySet()) {
            var newest = entry.getValue().newest;
            if (newest != null && newest.revision > revision) {
                return entry.getKey();
            }
        }
        return null;
    }

    /// Null deletes. A revision writes a key at most once.
    void write(Key key, long revision, @Nullable Version version) {
        var draft = draft(key);
        if (draft.newest == null) {
            lookedAtBytes -= EntryBudget.bytes(key, draft.stored);
        }
        assert draft.newest == null || draft.newest.revision < revision
                : key + " twice at revision " + revision;
        draft.newest = new Step(revision, version, draft.newest);
    }

    /// From now on nothing is stored there. Only [#get] knows: nobody walks over SQL's rows here.
    void purge(KeyRange range) {
        purged.add(range);
        drafts.keySet().removeIf(range::contains);
        sorted = null;
        versions.forget(range);
    }

    /// Walks the keys in ascending order as `revision` saw them, which is not below the stored one.
    /// The visitor must not read or write drafts.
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

    /// Keys held in memory.
    int size() {
        return drafts.size();
    }

    /// What the entry adds to the sum over KV keys; valid after [#finish].
    long kvSum() {
        return kvSum;
    }

    /// What the entry adds to the sum over all other keys; valid after [#finish].
    long othersSum() {
        return othersSum;
    }

    private void finish(Key key, Draft draft, Step newest, ByteBatch batch) {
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

    private Draft draft(Key key) {
        var draft = drafts.get(key);
        if (draft == null) {
            draft = new Draft(isPurged(key) ? null : versions.get(key));
            lookedAtBytes += EntryBudget.bytes(key, draft.stored);
            if (lookedAtBytes > LOOKED_AT_BYTES_MAX) {
                drafts.values().removeIf(other -> other.newest == null);
                sorted = null;
                lookedAtBytes = EntryBudget.bytes(key, draft.stored);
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

    private NavigableMap<Key, Draft> within(KeyRange range) {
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

    /// One key: what is stored, and what the entry made of it.
    private static final class Draft {

        private final @Nullable Version stored;
        private @Nullable Step newest;

        private Draft(@Nullable Version stored) {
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

    private record Step(long revision, @Nullable Version version, @Nullable Step older) {}
}
