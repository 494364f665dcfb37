package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.mvcc.ReadView.LeaseState;
import dev.mainstay.statemachine.mvcc.ReadView.Setting;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The [ReadView] over a snapshot of the byte store and the metadata of that snapshot.
public final class SnapshotView implements ReadView {

    private final SharedSnapshot state;
    private final ByteReader snapshot;
    private final StateReader reader;
    private final StateMetadata metadata;

    /// Guarded by `this`.
    private boolean isClosed;

    /// Takes over one reference to `state`, which [#close] releases.
    SnapshotView(SharedSnapshot state) {
        this.state = state;
        snapshot = state.reader.rows();
        reader = state.reader;
        metadata = state.metadata;
    }

    public StateReader reader() {
        return reader;
    }

    /// Returns the rows as they are stored, in which committed intents may be unfolded.
    public ByteReader storedRows() {
        return state.snapshot;
    }

    public StateMetadata metadata() {
        return metadata;
    }

    @Override
    public Position position() {
        return metadata.position();
    }

    @Override
    public long kvFloor() {
        return metadata.floors().kv();
    }

    @Override
    public long historyFloor() {
        return metadata.floors().history();
    }

    @Override
    public long outcomeFloor() {
        return metadata.floors().outcome();
    }

    @Override
    public @Nullable Version get(Key key) {
        return reader.get(key);
    }

    @Override
    public @Nullable Version get(Key key, long revision) {
        check(revision, Keyspace.isKv(key));
        return isNow(revision) ? reader.get(key) : reader.get(key, revision);
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        return Keyspace.isDefinition(key)
                ? state.definitions.get(key, snapshot)
                : snapshot.get(ColumnFamily.CURRENT, key);
    }

    @Override
    public ByteCursor records(byte[] from, byte @Nullable [] to, boolean descending) {
        return snapshot.scan(ColumnFamily.CURRENT, from, to, descending);
    }

    @Override
    public void scan(KeyRange range, long revision, boolean descending, Visitor visitor) {
        check(revision, Keyspace.overlapsKv(range));
        if (isNow(revision)) {
            reader.scan(range, descending, visitor);
        } else {
            reader.scan(range, revision, descending, visitor);
        }
    }

    @Override
    public long count(KeyRange range, long revision) {
        check(revision, Keyspace.overlapsKv(range));
        if (isNow(revision)) {
            return reader.count(range);
        }
        var count = new long[1];
        reader.scan(
                range,
                revision,
                false,
                (_, _) -> {
                    count[0]++;
                    return true;
                });
        return count[0];
    }

    @Override
    public long growth(KeyRange range, long since) {
        check(since, Keyspace.overlapsKv(range));
        long more = 0;
        try (var changes = ChangeRows.walk(snapshot, since + 1)) {
            for (var next = changes.next(); next != null; next = changes.next()) {
                for (var touched : next.touched()) {
                    boolean isNew = touched.isPut() && touched.previous() == 0;
                    if ((isNew || !touched.isPut()) && range.contains(touched.key())) {
                        more += isNew ? 1 : -1;
                    }
                }
            }
        }
        return more;
    }

    @Override
    public boolean hasHistory() {
        return true;
    }

    @Override
    public History history() {
        return new History(state.snapshot, metadata);
    }

    @Override
    public Optional<LeaseState> lease(long id) {
        long seconds = reader.leaseSeconds(id);
        return seconds < 0 ? Optional.empty() : Optional.of(new LeaseState(id, seconds));
    }

    @Override
    public List<LeaseState> leases() {
        return reader.leases();
    }

    @Override
    public List<Key> leaseKeys(long id, long bytesMax) {
        return reader.leaseKeys(id, Integer.MAX_VALUE, bytesMax);
    }

    @Override
    public byte @Nullable [] setting(String name) {
        return reader.setting(name);
    }

    @Override
    public List<Setting> settings(String prefix) {
        return reader.settings(prefix);
    }

    /// Returns the newest revision committed at or before `micros`, but none below the lower of the
    /// history floor and the outcome floor.
    public long revisionAt(long micros) {
        // The rows of changes go as far back as the lower of the two floors.
        return history()
                .revisionAtTime(micros, Math.max(1, Math.min(historyFloor(), outcomeFloor())));
    }

    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        state.release();
    }

    private boolean isNow(long revision) {
        return revision == position().revision();
    }

    private void check(long revision, boolean isKv) {
        long floor = isKv ? kvFloor() : historyFloor();
        if (revision < floor || revision > position().revision()) {
            throw new IllegalArgumentException(
                    "revision %d is not in [%d, %d]"
                            .formatted(revision, floor, position().revision()));
        }
    }
}
