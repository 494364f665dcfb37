package dev.mainstay.server.backup;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.kv.EtcdAccounts;
import dev.mainstay.server.kv.SqlUsers;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.support.BlockOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.UUID;

/// Writes snapshots that etcd's own tools can read: the newest version of each key, the leases, and
/// the users and roles if auth is enabled, in etcd's format. An extra bucket, which etcd ignores,
/// holds the whole backup including SQL's tables.
public final class EtcdSnapshot {

    static final String KEYS = "key";
    static final String LEASES = "lease";
    static final String META = "meta";
    static final String ALARMS = "alarm";

    /// A bucket that only etcd writes.
    static final String MEMBERS = "members";

    /// The bucket that holds a [BackupFile], in pieces.
    static final String WHOLE = "mainstay";

    private static final int PIECE_BYTES = 1 << 20;
    private static final int BATCH_ROWS = 1_000;
    private static final KeyRange ALL = new KeyRange(Key.copyOf(Keyspace.KV), Keyspace.kvEnd());

    private final LiveState store;
    private final SqlUsers sqlUsers;
    private final long cluster;
    private final Path scratch;

    /// @param scratch holds temporary files; on the state's disk
    public EtcdSnapshot(LiveState store, SqlUsers sqlUsers, long cluster, Path scratch) {
        this.store = store;
        this.sqlUsers = sqlUsers;
        this.cluster = cluster;
        this.scratch = scratch;
    }

    /// A file that the caller deletes, and the revision that it holds.
    public record SnapshotFile(Path file, long revision) {}

    /// Creates a snapshot. Blocks for as long as it takes to write all keys twice.
    public SnapshotFile create() throws IOException {
        var work = scratch.resolve("snapshot-" + UUID.randomUUID());
        var file = work.resolveSibling(work.getFileName() + ".db");
        Files.createDirectories(work);
        try {
            var image = work.resolve("image");
            var _ = store.get().writeCheckpoint(image);
            return new SnapshotFile(file, write(image, work.resolve("sorted"), file));
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    private long write(Path image, Path sorted, Path file) throws IOException {
        var header = StateImage.describe(image, cluster);
        try (var out = new BoltWriter(file)) {
            out.bucket(
                    WHOLE,
                    bucket -> {
                        try (var pieces =
                                new BufferedOutputStream(new Pieces(bucket), PIECE_BYTES)) {
                            BackupFile.write(header, image, pieces);
                        }
                    });
            try (var read = StateImage.openReadOnly(image);
                    var view = read.openReadView()) {
                out.bucket(
                        LEASES,
                        bucket -> {
                            var leases = new ArrayList<>(view.leases());
                            leases.sort((a, b) -> Long.compareUnsigned(a.id(), b.id()));
                            for (var lease : leases) {
                                var stored = new EtcdLease(lease.id(), lease.ttlSeconds());
                                bucket.put(number(lease.id()), stored.encode());
                            }
                        });
                out.bucket(KEYS, bucket -> writeKeys(view, sorted, bucket));
                var accounts = EtcdAccounts.in(view, sqlUsers);
                if (accounts.isOn()) {
                    EtcdAuthBuckets.write(accounts, out);
                }
            }
            out.bucket(
                    META,
                    bucket -> {
                        bucket.put(utf8("consistent_index"), number(header.index()));
                        // The file has no earlier history.
                        bucket.put(
                                utf8("finishedCompactRev"), revision(header.revision(), 0, false));
                    });
            out.finish();
        }
        return header.revision();
    }

    /// Writes the keys in the order of their revisions, as etcd stores them.
    private static void writeKeys(ReadView view, Path sorted, BoltWriter.Bucket bucket)
            throws IOException {
        long newest = view.position().revision();
        try (var rows = ByteStore.open(sorted, StateImage.SMALL);
                var batch = rows.newBatch()) {
            view.scan(
                    ALL,
                    newest,
                    false,
                    (key, version) -> {
                        batch.put(
                                ColumnFamily.ENDED,
                                VersionRecords.ended(version.modRevision(), key),
                                VersionRecords.record(key, version));
                        if (batch.count() == BATCH_ROWS) {
                            rows.write(batch);
                            batch.clear();
                        }
                        return true;
                    });
            rows.write(batch);
            long last = 0;
            long sub = 0;
            try (var all = rows.scan(ColumnFamily.ENDED, number(0), null, false)) {
                while (all.next()) {
                    long revision = ByteBuffer.wrap(all.key()).getLong();
                    sub = revision == last ? sub + 1 : 0;
                    last = revision;
                    bucket.put(revision(revision, sub, false), keyValue(all.key(), all.value()));
                }
            }
            if (last < newest) {
                // The last change was a deletion, or not to etcd's keys. Its revision must still be
                // in the file.
                var nothing = KeyValue.newBuilder().setKey(ByteString.copyFrom(new byte[1]));
                bucket.put(revision(newest, 0, true), nothing.build().toByteArray());
            }
        }
    }

    private static byte[] keyValue(byte[] row, byte[] record) {
        var key = Arrays.copyOfRange(row, Long.BYTES, row.length);
        var version = VersionRecords.version(key, record);
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFrom(key, 1, key.length - 1))
                .setCreateRevision(version.createRevision())
                .setModRevision(version.modRevision())
                .setVersion(version.version())
                .setValue(ByteString.copyFrom(version.value()))
                .setLease(version.lease())
                .build()
                .toByteArray();
    }

    /// Encodes etcd's key of a change: the revision, the change's number in it, and `t` for a
    /// deletion.
    private static byte[] revision(long main, long sub, boolean isDeletion) {
        var bytes = ByteBuffer.allocate(isDeletion ? 18 : 17);
        bytes.putLong(main).put((byte) '_').putLong(sub);
        if (isDeletion) {
            bytes.put((byte) 't');
        }
        return bytes.array();
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// Stores each write as a numbered entry of a bucket.
    private static final class Pieces extends BlockOutputStream {

        private final BoltWriter.Bucket bucket;
        private long next;

        Pieces(BoltWriter.Bucket bucket) {
            this.bucket = bucket;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            bucket.put(number(next++), Arrays.copyOfRange(bytes, offset, offset + length));
        }
    }
}
