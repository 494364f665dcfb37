package dev.mainstay.server.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.mainstay.client.proto.AlarmMember;
import dev.mainstay.client.proto.AlarmType;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.kv.EtcdAccounts;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.LeaseRows;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Builds a state from an etcd snapshot: the newest version of each key with the same revisions,
/// the leases, and the users and roles. Older versions are dropped, as after a compaction. Not
/// thread-safe.
final class EtcdState {

    /// The log index that the new state gets.
    private static final long INDEX = 1;

    private static final int REVISION_BYTES = 17;
    private static final int BATCH_BYTES = 1 << 20;

    /// The buckets that are carried over, and those that describe only the old cluster.
    private static final Set<String> KNOWN_BUCKETS =
            Set.of(
                    EtcdSnapshot.KEYS,
                    EtcdSnapshot.LEASES,
                    EtcdSnapshot.META,
                    EtcdSnapshot.WHOLE,
                    EtcdAuthBuckets.AUTH,
                    EtcdAuthBuckets.USERS,
                    EtcdAuthBuckets.ROLES,
                    EtcdSnapshot.ALARMS,
                    EtcdSnapshot.MEMBERS,
                    "members_removed",
                    "cluster");

    private final ByteStore rows;
    private final ByteBatch batch;

    /// The time to live of each lease, by id.
    private final Map<Long, Long> leases = new HashMap<>();

    /// The changes of the newest revision, at which a watch may begin.
    private final List<ChangeRows.KeyChange> newest = new ArrayList<>();

    private long revision = 1;
    private long kvSum;
    private long othersSum;

    private EtcdState(ByteStore rows, ByteBatch batch) {
        this.rows = rows;
        this.batch = batch;
    }

    /// Fills the empty store `rows`, and returns its revision.
    ///
    /// @param micros when the snapshot was taken, in microseconds since 1970
    static long fill(ByteStore rows, BoltReader from, long micros) throws IOException {
        checkUsable(from);
        try (var batch = rows.newBatch()) {
            var state = new EtcdState(rows, batch);
            state.putSetting(FormatGate.INITIAL_VERSION, "18".getBytes(StandardCharsets.US_ASCII));
            state.putAccounts(EtcdAuthBuckets.read(from));
            state.readLeases(from);
            state.readKeys(from);
            state.advanceTo(compactedRevision(from));
            state.addUp();
            state.finish(micros);
            return state.revision;
        }
    }

    /// Checks a snapshot, and says what a restore would make of it.
    static String describe(BoltReader from) throws IOException {
        checkUsable(from);
        var accounts = EtcdAuthBuckets.read(from);
        return "a snapshot of etcd, revision %d, with %d users and %d roles; authentication is %s"
                .formatted(
                        lastRevision(from),
                        accounts.users().size(),
                        accounts.roles().size(),
                        accounts.isOn() ? "on" : "off");
    }

    /// Refuses a snapshot that holds more than a restore would keep, or that etcd distrusts.
    private static void checkUsable(BoltReader from) throws IOException {
        for (var name : from.bucketNames()) {
            if (!KNOWN_BUCKETS.contains(name) && from.bucket(name).orElseThrow().next()) {
                throw new IOException("its bucket " + name + " is unknown, and would be lost");
            }
        }
        var alarms = from.bucket(EtcdSnapshot.ALARMS);
        while (alarms.isPresent() && alarms.get().next()) {
            if (AlarmMember.parseFrom(alarms.get().key()).getAlarm() == AlarmType.CORRUPT) {
                throw new IOException(
                        "etcd has raised the alarm CORRUPT: repair that cluster, disarm the alarm,"
                                + " and take a new snapshot");
            }
        }
    }

    private void putAccounts(EtcdAccounts accounts) {
        if (!accounts.isEmpty()) {
            putSetting(EtcdAccounts.SETTING, accounts.encode());
            // Release 0.5 would give SQL the hash of a password as the password itself.
            var format = Integer.toString(Feature.NEWEST_FORMAT);
            putSetting(FormatGate.FOUNDED, format.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void putSetting(String name, byte[] value) {
        batch.put(ColumnFamily.META, MetaRows.setting(name), value);
        othersSum += Hash64.ofSetting(name, value);
    }

    /// Reads all keys, and returns the revision at which etcd would go on.
    static long lastRevision(BoltReader from) throws IOException {
        long last = 1;
        var found = from.bucket(EtcdSnapshot.KEYS);
        while (found.isPresent() && found.get().next()) {
            last = main(found.get().key());
            var _ = keyValue(found.get().value());
        }
        return Math.max(last, compactedRevision(from));
    }

    /// Returns the revision of the last compaction, finished or not, or 0. A compaction removes
    /// deletions, so it may be the only trace of the newest revisions.
    private static long compactedRevision(BoltReader from) throws IOException {
        long compacted = 0;
        var found = from.bucket(EtcdSnapshot.META);
        while (found.isPresent() && found.get().next()) {
            var name = new String(found.get().key(), StandardCharsets.UTF_8);
            if (name.equals("finishedCompactRev") || name.equals("scheduledCompactRev")) {
                compacted = Math.max(compacted, main(found.get().value()));
            }
        }
        return compacted;
    }

    private void advanceTo(long later) {
        if (later > revision) {
            newest.clear();
            revision = later;
        }
    }

    private void readLeases(BoltReader from) throws IOException {
        var found = from.bucket(EtcdSnapshot.LEASES);
        while (found.isPresent() && found.get().next()) {
            var lease = EtcdLease.decode(found.get().value());
            leases.put(lease.id(), lease.ttlSeconds());
            batch.put(
                    ColumnFamily.LEASE,
                    LeaseRows.lease(lease.id()),
                    LeaseRows.ttl(lease.ttlSeconds()));
            othersSum += Hash64.ofLease(lease.id(), lease.ttlSeconds());
            writeIfFull();
        }
    }

    private void readKeys(BoltReader from) throws IOException {
        var found = from.bucket(EtcdSnapshot.KEYS);
        while (found.isPresent() && found.get().next()) {
            var at = found.get().key();
            advanceTo(main(at));
            var change = keyValue(found.get().value());
            // The entry that `etcdutl snapshot restore --bump-revision` adds has no key.
            if (!change.getKey().isEmpty()) {
                take(change, at.length > REVISION_BYTES);
            }
            writeIfFull();
        }
    }

    private static long main(byte[] revision) throws IOException {
        if (revision.length < REVISION_BYTES) {
            throw new IOException("a key in it has no revision");
        }
        return ByteBuffer.wrap(revision).getLong();
    }

    private static KeyValue keyValue(byte[] bytes) throws IOException {
        try {
            return KeyValue.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("a key in it is damaged", e);
        }
    }

    private void take(KeyValue found, boolean isDeletion) {
        var key = Keyspace.kv(found.getKey().toByteArray());
        if (isDeletion) {
            batch.delete(ColumnFamily.CURRENT, key.bytes());
        } else {
            var version =
                    new Version(
                            found.getModRevision(),
                            found.getCreateRevision(),
                            found.getVersion(),
                            found.getLease(),
                            found.getValue().toByteArray());
            batch.put(ColumnFamily.CURRENT, key.bytes(), VersionRecords.record(key, version));
        }
        newest.add(new ChangeRows.KeyChange(key, !isDeletion, 0));
    }

    /// Computes the checksum and attaches keys to leases, now that the newest versions are known.
    private void addUp() {
        write();
        try (var all =
                rows.scan(
                        ColumnFamily.CURRENT,
                        new byte[] {Keyspace.KV},
                        Keyspace.kvEnd().bytes(),
                        false)) {
            while (all.next()) {
                var key = Key.wrap(all.key());
                var version = VersionRecords.version(all.key(), all.value());
                kvSum += Hash64.of(key, version);
                if (leases.containsKey(version.lease())) {
                    batch.put(ColumnFamily.LEASE, LeaseRows.key(version.lease(), key), new byte[0]);
                    writeIfFull();
                }
            }
        }
    }

    private void finish(long micros) {
        var changes = new ChangeRows.Writer(micros, batch);
        changes.add(revision, 0, new ChangeRows.Id(0, 0), newest);
        changes.finish();
        var metadata =
                new StateMetadata(
                        new Position(INDEX, 1, revision, 0, micros),
                        new StateMetadata.Floors(revision, revision, revision),
                        new StateMetadata.Sums(kvSum, othersSum, 0),
                        new StateMetadata.Cursors(revision, revision, revision, revision),
                        0,
                        revision);
        batch.put(ColumnFamily.META, MetaRows.metadata(), metadata.encode());
        write();
        rows.flush();
    }

    private void writeIfFull() {
        if (batch.bytes() > BATCH_BYTES) {
            write();
        }
    }

    private void write() {
        rows.write(batch);
        batch.clear();
    }
}
