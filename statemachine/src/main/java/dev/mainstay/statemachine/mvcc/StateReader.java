package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.mvcc.ReadView.LeaseState;
import dev.mainstay.statemachine.mvcc.ReadView.Setting;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteReader.Span;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes stored rows as versions, leases and settings. The newest versions come from `current`,
/// past ones also from `ended`. It checks no floor, and is as thread-safe as its [ByteReader].
public final class StateReader {

    private static final int VERSIONS_CHECKED_MAX = 1_000;

    private final ByteReader rows;

    public StateReader(ByteReader rows) {
        this.rows = rows;
    }

    public ByteReader rows() {
        return rows;
    }

    public StateMetadata metadata() {
        var row = rows.get(ColumnFamily.META, MetaRows.metadata());
        return row == null ? StateMetadata.EMPTY : StateMetadata.decode(row);
    }

    public @Nullable Version get(Key key) {
        var row = rows.get(ColumnFamily.CURRENT, key.bytes());
        return row == null ? null : VersionRecords.version(key.bytes(), row);
    }

    /// Returns the key's version as of `revision`, or null.
    public @Nullable Version get(Key key, long revision) {
        var row = record(key, revision);
        return row == null ? null : VersionRecords.version(key.bytes(), row);
    }

    /// Returns the key's stored record as of `revision`, or null.
    byte @Nullable [] record(Key key, long revision) {
        var newest = rows.get(ColumnFamily.CURRENT, key.bytes());
        if (newest != null && VersionRecords.modRevision(newest) <= revision) {
            return newest;
        }
        long indexed = firstIndexedEnd(key, revision);
        return olderRecord(indexed > 0 ? endedRow(indexed, key) : newest, key, revision);
    }

    /// The oldest version that was written after `revision`, or null if none is kept.
    public @Nullable Version firstWrittenAfter(Key key, long revision) {
        long end = revision;
        byte[] row;
        do {
            end = firstIndexedEnd(key, end);
            row = end > 0 ? endedRow(end, key) : rows.get(ColumnFamily.CURRENT, key.bytes());
        } while (end > 0 && (row == null || VersionRecords.modRevision(row) <= revision));
        byte[] first = null;
        while (row != null && VersionRecords.modRevision(row) > revision) {
            first = row;
            row = endedRow(VersionRecords.modRevision(row), key);
        }
        return first == null ? null : VersionRecords.version(key.bytes(), first);
    }

    /// Returns the last revision that `ended_key` lists for the key, or 0.
    long lastIndexedEnd(Key key) {
        var from = VersionRecords.endedKey(key, 0);
        var to = VersionRecords.endedKey(key, Long.MAX_VALUE);
        try (var indexed = rows.scan(ColumnFamily.ENDED_KEY, from, to, true)) {
            return indexed.next() ? VersionRecords.endOf(indexed.key()) : 0;
        }
    }

    /// Returns the first revision after `revision` that `ended_key` lists for the key, or 0.
    long firstIndexedEnd(Key key, long revision) {
        var from = VersionRecords.endedKey(key, revision + 1);
        var to = VersionRecords.endedKey(key, Long.MAX_VALUE);
        try (var indexed = rows.scan(ColumnFamily.ENDED_KEY, from, to, false)) {
            return indexed.next() ? VersionRecords.endOf(indexed.key()) : 0;
        }
    }

    /// Returns the record as of `revision`, by following the chain of older versions from `row`.
    /// The key must not have been deleted between the two.
    byte @Nullable [] olderRecord(byte @Nullable [] row, Key key, long revision) {
        var older = row;
        while (older != null && VersionRecords.modRevision(older) > revision) {
            boolean isCreatedLater = VersionRecords.isCreatedAfter(revision, key.bytes(), older);
            older = isCreatedLater ? null : endedRow(VersionRecords.modRevision(older), key);
        }
        return older;
    }

    /// Returns whether the key, which existed at `revision`, has not been deleted since. Checks
    /// only its newest [#VERSIONS_CHECKED_MAX] versions.
    public boolean hasExistedSince(Key key, long revision) {
        var row = rows.get(ColumnFamily.CURRENT, key.bytes());
        for (int i = 0; i < VERSIONS_CHECKED_MAX && row != null; i++) {
            if (VersionRecords.modRevision(row) <= revision) {
                return true;
            }
            row = endedRow(VersionRecords.modRevision(row), key);
        }
        return row != null;
    }

    byte @Nullable [] endedRow(long end, Key key) {
        return rows.get(ColumnFamily.ENDED, VersionRecords.ended(end, key));
    }

    /// The version that `end` superseded or deleted, or null if it is no longer kept.
    public @Nullable Version ended(long end, Key key) {
        var row = endedRow(end, key);
        return row == null ? null : VersionRecords.version(key.bytes(), row);
    }

    /// The version that exactly `revision` wrote, or null if it is no longer kept.
    public @Nullable Version written(Key key, long revision) {
        var version = get(key, revision);
        return version != null && version.modRevision() == revision ? version : null;
    }

    /// Walks the newest versions.
    public void scan(KeyRange range, boolean descending, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        var to = range.to() == null ? null : range.to().bytes();
        try (var newest = rows.scan(ColumnFamily.CURRENT, range.from().bytes(), to, descending)) {
            boolean wantsMore = true;
            while (wantsMore && newest.next()) {
                var key = newest.key();
                wantsMore =
                        visitor.visit(Key.wrap(key), VersionRecords.version(key, newest.value()));
            }
        }
    }

    /// Scans the versions as of `revision`.
    public void scan(KeyRange range, long revision, boolean descending, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        try (var past = new HistoricalScan(this, range, revision, descending, () -> {})) {
            boolean wantsMore = true;
            while (wantsMore && past.next()) {
                var key = past.key();
                wantsMore = visitor.visit(Key.wrap(key), VersionRecords.version(key, past.value()));
            }
        }
    }

    public long count(KeyRange range) {
        if (range.isEmpty()) {
            return 0;
        }
        var to = range.to() == null ? null : range.to().bytes();
        return rows.count(ColumnFamily.CURRENT, range.from().bytes(), to);
    }

    /// The TTL in seconds that was granted, or -1 if there is no such lease.
    public long leaseSeconds(long id) {
        var ttl = rows.get(ColumnFamily.LEASE, LeaseRows.lease(id));
        return ttl == null ? -1 : LeaseRows.seconds(ttl);
    }

    public List<LeaseState> leases() {
        var found = new ArrayList<LeaseState>();
        var from = LeaseRows.firstLease();
        try (var leases = rows.scan(ColumnFamily.LEASE, from, LeaseRows.endOfLeases(), false)) {
            while (leases.next()) {
                var seconds = LeaseRows.seconds(leases.value());
                found.add(new LeaseState(LeaseRows.id(leases.key()), seconds));
            }
        }
        return found;
    }

    /// Returns the keys attached to a lease, in order, up to `atMost` keys or a total of `bytesMax`
    /// bytes.
    public List<Key> leaseKeys(long id, int atMost, long bytesMax) {
        var found = new ArrayList<Key>();
        long bytes = 0;
        var from = LeaseRows.firstKey(id);
        try (var keys = rows.scan(ColumnFamily.LEASE, from, LeaseRows.endOfKeys(id), false)) {
            while (found.size() < atMost && bytes < bytesMax && keys.next()) {
                var key = LeaseRows.key(keys.key());
                bytes += key.length();
                found.add(key);
            }
        }
        return found;
    }

    /// Like [#leaseKeys], but returns null instead of waiting for the disk.
    public @Nullable List<Key> leaseKeysInMemory(long id, long bytesMax) {
        var span = new Span(LeaseRows.firstKey(id), LeaseRows.endOfKeys(id));
        var rows = this.rows.peekKeys(ColumnFamily.LEASE, span, bytesMax);
        return rows == null ? null : rows.stream().map(LeaseRows::key).toList();
    }

    public byte @Nullable [] setting(String name) {
        return rows.get(ColumnFamily.META, MetaRows.setting(name));
    }

    public List<Setting> settings(String prefix) {
        var found = new ArrayList<Setting>();
        var from = MetaRows.setting(prefix);
        try (var settings = rows.scan(ColumnFamily.META, from, MetaRows.endOfPrefix(from), false)) {
            while (settings.next()) {
                found.add(new Setting(MetaRows.settingName(settings.key()), settings.value()));
            }
        }
        return found;
    }
}
