package dev.mainstay.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.AlarmMember;
import dev.mainstay.client.proto.AlarmType;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.EtcdAccounts;
import dev.mainstay.server.sql.SqlAccounts;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView.LeaseState;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.storage.RocksByteStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Snapshots in etcd's own form: those of etcd, and ours.
class EtcdSnapshotTest {

    private static final int KEYS = 3_000;

    @TempDir private Path folder;

    /// Made by etcd 3.4: `a` put twice, `b` put and deleted, `c` on a lease of 500 s, then `d` and
    /// `e` in one transaction.
    private Path ofEtcd() throws IOException {
        return unpack("etcd-3.4.db.gz");
    }

    private Path unpack(String resource) throws IOException {
        var file = folder.resolve("etcd.db");
        try (var packed = EtcdSnapshotTest.class.getResourceAsStream(resource);
                var bytes = new GZIPInputStream(packed)) {
            Files.copy(bytes, file);
        }
        return file;
    }

    @Test
    void aSnapshotOfEtcd_comesBackWithItsRevisionsAndLeases() throws IOException {
        var restored = folder.resolve("restored");

        var file = ofEtcd();
        assertThat(BackupSource.check(file)).contains("etcd, revision 7");
        assertThat(BackupSource.restore(file, restored)).isEmpty();

        try (var store = StateImage.open(restored);
                var view = store.openReadView()) {
            assertThat(store.recomputeDigest().state()).isEqualTo(store.digest().state());
            assertThat(view.position().revision()).isEqualTo(7);
            assertThat(view.get(Keyspace.kv(bytes("a"))))
                    .usingRecursiveComparison()
                    .isEqualTo(new Version(3, 2, 2, 0, bytes("2")));
            assertThat(view.get(Keyspace.kv(bytes("b")))).isNull();
            var lease = 0x72fba29c35f12a09L;
            assertThat(view.leases()).containsExactly(new LeaseState(lease, 500));
            assertThat(view.leaseKeys(lease, 1_000)).containsExactly(Keyspace.kv(bytes("c")));
        }
    }

    /// Made by etcd 3.4 with auth enabled: the users `root`, `cert` without a password, and `app`,
    /// whose role `shop` may read a prefix.
    @Test
    void usersAndRoles_comeFromEtcd_andGoBackToIt() throws IOException {
        var file = unpack("etcd-3.4-users.db.gz");
        var restored = folder.resolve("restored");
        assertThat(BackupSource.check(file)).endsWith("3 users and 2 roles; authentication is on");

        var _ = BackupSource.restore(file, restored);

        try (var store = StateImage.open(restored);
                var view = store.openReadView();
                var original = new BoltReader(file)) {
            var accounts = EtcdAccounts.in(view, new SqlAccounts());
            assertThat(accounts).isEqualTo(EtcdAuthBuckets.read(original));
            assertThat(accounts.users().getFirst().getPassword().toStringUtf8()).startsWith("$2a$");
            var ours = new EtcdSnapshot(() -> store, new SqlAccounts(), 7, folder).create().file();
            assertThat(BackupSource.isOfEtcd(file)).isTrue();
            assertThat(BackupSource.isOfEtcd(ours)).isFalse();
            try (var back = new BoltReader(ours)) {
                assertThat(EtcdAuthBuckets.read(back)).isEqualTo(accounts);
            }
            assertThat(BackupSource.check(ours)).startsWith("revision ");
        }
    }

    @Test
    void whatARestoreWouldLoseOrWiden_isRefused() throws IOException {
        var superuser = User.newBuilder().setName(ByteString.copyFromUtf8("postgres")).build();
        var alarm = AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT).build().toByteArray();

        assertRefused(
                EtcdAuthBuckets.USERS, bytes("postgres"), superuser.toByteArray(), "superuser");
        assertRefused(EtcdSnapshot.ALARMS, alarm, new byte[0], "alarm CORRUPT");
        assertRefused("quotas", bytes("a"), bytes("b"), "bucket quotas is unknown");
    }

    private void assertRefused(String bucket, byte[] key, byte[] value, String reason)
            throws IOException {
        var file = folder.resolve(bucket + ".db");
        try (var out = new BoltWriter(file)) {
            out.bucket(bucket, entries -> entries.put(key, value));
            out.finish();
        }
        assertThatThrownBy(() -> BackupSource.check(file)).hasMessageContaining(reason);
        assertThatThrownBy(() -> BackupSource.restore(file, folder.resolve(bucket)))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32, 600, 16_000, 20_000})
    void aSnapshotThatIsCut_isRefusedByName(int missing) throws IOException {
        var file = ofEtcd();
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - missing);
        }
        if (missing == 32) {
            // The file in an etcd member's own folder has no checksum.
            assertThat(BackupSource.check(file)).contains("revision 7");
        } else {
            assertRefused(file);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 5_000, 13_000, 20_490})
    void aSnapshotWithAChangedByte_isRefusedByName(int at) throws IOException {
        var file = ofEtcd();
        var bytes = Files.readAllBytes(file);
        bytes[at] ^= 0x10;
        Files.write(file, bytes);
        assertRefused(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"finishedCompactRev", "scheduledCompactRev"})
    void aRevisionThatOnlyACompactionRecords_isKept(String name) throws IOException {
        var file = folder.resolve("etcd.db");
        try (var out = new BoltWriter(file)) {
            out.bucket(EtcdSnapshot.KEYS, keys -> keys.put(revision(2), entry(2)));
            out.bucket(EtcdSnapshot.META, meta -> meta.put(bytes(name), revision(22)));
            out.finish();
        }
        assertRestoredAt(22, file);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEtcdThatBeganWithOurSnapshot_comesBackWithItsLaterChanges(boolean isOnlyAuth)
            throws IOException {
        long revision = isOnlyAuth ? 1 : 9;
        var file = folder.resolve("etcd.db");
        try (var store = StateImage.open(folder.resolve("state"));
                var ours =
                        new BoltReader(
                                new EtcdSnapshot(() -> store, new SqlAccounts(), 7, folder)
                                        .create()
                                        .file());
                var out = new BoltWriter(file)) {
            var pieces = ours.bucket(EtcdSnapshot.WHOLE).orElseThrow();
            out.bucket(
                    EtcdSnapshot.WHOLE,
                    copy -> {
                        while (pieces.next()) {
                            copy.put(pieces.key(), pieces.value());
                        }
                    });
            out.bucket(EtcdSnapshot.KEYS, keys -> keys.put(revision(revision), entry(revision)));
            out.bucket(EtcdSnapshot.MEMBERS, _ -> {});
            EtcdAuthBuckets.write(new EtcdAccounts(isOnlyAuth, List.of(), List.of()), out);
            out.finish();
        }
        assertRestoredAt(revision, file);
    }

    private static byte[] revision(long main) {
        return ByteBuffer.allocate(17).putLong(main).put((byte) '_').array();
    }

    private static byte[] entry(long revision) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .build()
                .toByteArray();
    }

    private void assertRestoredAt(long revision, Path file) throws IOException {
        assertThat(BackupSource.check(file)).contains("etcd, revision " + revision);
        var _ = BackupSource.restore(file, folder.resolve("restored"));
        try (var store = StateImage.open(folder.resolve("restored"));
                var view = store.openReadView()) {
            assertThat(view.position().revision()).isEqualTo(revision);
            assertThat(view.get(Keyspace.kv(bytes("a")))).isNotNull();
        }
    }

    private static void assertRefused(Path file) {
        assertThatThrownBy(() -> BackupSource.check(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("etcd.db");
    }

    @Test
    void ourSnapshot_holdsAll_andWhatEtcdUnderstands() throws IOException {
        try (var store = StateImage.open(folder.resolve("state"))) {
            fill(store);
            var made =
                    new EtcdSnapshot(() -> store, new SqlAccounts(), 7, folder.resolve("scratch"))
                            .create();

            assertThat(made.revision()).isEqualTo(store.position().revision());
            assertThat(BackupSource.check(made.file())).startsWith("revision " + made.revision());
            var whole = folder.resolve("whole");
            var _ = BackupSource.restore(made.file(), whole);
            try (var restored = StateImage.open(whole)) {
                // Only the fork of the restore sets the two states apart.
                assertThat(restored.digest().hashKv()).isEqualTo(store.digest().hashKv());
                assertThat(restored.forks().gaps())
                        .singleElement()
                        .matches(gap -> gap.lsn() == store.position().lsn());
            }
            assertThat(hashOfWhatEtcdReads(made.file())).isEqualTo(store.digest().hashKv());
            assertThat(folder.resolve("scratch")).isDirectoryContaining("glob:**.db");
        }
    }

    private int hashOfWhatEtcdReads(Path file) throws IOException {
        var keys = folder.resolve("keys");
        try (var rows = RocksByteStore.open(keys, StateImage.SMALL);
                var snapshot = new BoltReader(file)) {
            var _ = EtcdState.fill(rows, snapshot, 0);
        }
        return StateImage.prepareNewCluster(keys).hashKv();
    }

    /// Enough for three levels of pages, and a value that fills several.
    private static void fill(Store store) {
        var commands = new ArrayList<Command>();
        commands.add(new Command.GrantLease(new TxnId(1, 1), 0, -5, 600));
        commands.add(new Command.PutSetting(new TxnId(1, 2), 0, "color", new byte[] {1}, null));
        for (int k = 0; k < KEYS; k++) {
            var ops = List.of(put("k" + k, k == 7 ? 20_000 : 30), put("other" + k % 10, 900));
            commands.add(new Command.KvTxn(new TxnId(1, 3 + k), 0, List.of(), ops, List.of()));
        }
        commands.add(new Command.RevokeLease(new TxnId(2, 1), 0, -5));
        var entry = new ArrayList<ByteBuffer>();
        for (var command : commands) {
            entry.add(ByteBuffer.wrap(CommandCodec.encode(command)));
        }
        store.apply(1, 1, 1_000_000, entry, id -> false);
    }

    private static KvOp put(String key, int valueBytes) {
        return new KvOp.Put(Keyspace.kv(bytes(key)), new byte[valueBytes], 0, false, false, false);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
