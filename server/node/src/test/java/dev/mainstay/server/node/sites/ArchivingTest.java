package dev.mainstay.server.node.sites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.restore.ClusterSeeding;
import dev.mainstay.support.Await;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archiver of whole nodes.
@Tag("sites")
class ArchivingTest implements RecoveryProgress {
    /// With these a node purges its log after a few hundred kilobytes.
    private static final List<String> SHORT_LOG =
            List.of(
                    "log.segment_bytes = 64KiB",
                    "log.checkpoint_bytes = 64KiB",
                    "log.kept_bytes = 0",
                    "ha.disk_stall_timeout = 20s");

    @TempDir private Path folder;

    private final Map<InProcessNode, Node> running = new LinkedHashMap<>();
    private String url = "";

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {}

    @AfterEach
    void stopAll() {
        running.values().forEach(Node::close);
    }

    private InProcessNode configure(String name, String... lines) throws Exception {
        return InProcessNode.configure(
                folder,
                name,
                Stream.concat(SHORT_LOG.stream(), Stream.of(lines)).toArray(String[]::new));
    }

    /// Starts a cluster, and returns when its archive has a base backup.
    private void found(String archive, InProcessNode... nodes) throws Exception {
        var started = InProcessNode.found(nodes);
        for (int i = 0; i < nodes.length; i++) {
            running.put(nodes[i], started.get(i));
        }
        url = archive;
        retry(nodes[0], "create table t (i bigint, filler text)");
        retry(nodes[0], "alter system set ha.archive = '" + url + "'");
        retry(nodes[0], "alter system set archive_timeout = 1");
        await(nodes[0], "select count(*) = 1 from ha.recovery_window");
    }

    private static void retry(InProcessNode node, String statement) throws Exception {
        Await.until(
                statement,
                () -> {
                    try {
                        node.sql(statement);
                        return true;
                    } catch (SQLException _) {
                        return false;
                    }
                });
    }

    private static void await(InProcessNode node, String condition) throws Exception {
        Await.until(
                condition,
                () -> {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                    try {
                        return "t".equals(node.sql(condition));
                    } catch (SQLException _) {
                        return false;
                    }
                });
    }

    private static void awaitArchived(InProcessNode node) throws Exception {
        await(
                node,
                "select max(newest_lsn) >= '%s' from ha.recovery_window"
                        .formatted(node.sql("select pg_switch_wal()")));
    }

    private static void writeHalfAMegabyte(InProcessNode node) throws SQLException {
        for (int i = 0; i < 10; i++) {
            node.sql(
                    "insert into t select g, repeat(md5(g::text), 30) from generate_series(1, 50)"
                            + " g");
        }
    }

    private void stop(InProcessNode node) {
        Objects.requireNonNull(running.remove(node)).close();
    }

    private void start(InProcessNode node) throws Exception {
        running.put(node, Node.start(node.config()));
    }

    private ArchiveFolder timeline(InProcessNode node) throws Exception {
        return new ArchiveFolder(
                ArchiveFiles.open(url, node.config().archive()),
                node.sql("select timeline from ha.recovery_window"));
    }

    private void verify(ArchiveFolder timeline) throws IOException {
        new ArchiveVerification(timeline, folder.resolve("scratch"), this).run();
    }

    /// Restores into a node that has the original's cluster id, and starts it.
    private InProcessNode restore(RecoveryTarget target, String... lines) throws Exception {
        var node = configure("restored", lines);
        try (var files = ArchiveFiles.open(url, node.config().archive());
                var seeding = new ClusterSeeding(node.config().directory())) {
            ArchiveRestore.of(RecoveryPlan.of(files, null, target, this), this)
                    .writeTo(seeding.image());
            seeding.finish(
                    new Bootstrap(
                            node.id(),
                            1,
                            List.of(MemberAddresses.member(node.id(), node.config()))));
        }
        start(node);
        return node;
    }

    /// Makes the archive fail by putting a file in its place.
    private void breakArchive() throws IOException {
        var away = folder.resolve("away");
        Files.delete(folder.resolve("link"));
        Files.createSymbolicLink(folder.resolve("link"), Files.writeString(away, ""));
    }

    private void mendArchive() throws IOException {
        Files.deleteIfExists(folder.resolve("link"));
        Files.createSymbolicLink(
                folder.resolve("link"), Files.createDirectories(folder.resolve("disk")));
    }

    private String breakableArchive() throws IOException {
        mendArchive();
        return "file://" + folder.resolve("link/archive");
    }

    @Test
    void aNode_archives_comesToRest_andIsRestoredIntoATimelineOfItsOwn() throws Exception {
        var node = configure("n0");
        found(breakableArchive(), node);
        node.sql("insert into t values (1)");
        node.sql("select pg_create_restore_point('one row')");
        node.sql("delete from t");
        awaitArchived(node);
        var timeline = timeline(node);
        Await.until(
                "the archive rests while its window grows",
                () -> {
                    var before = timeline.list().segments();
                    await(
                            node,
                            "select newest > '%s' from ha.recovery_window"
                                    .formatted(node.sql("select now() + '1s'")));
                    return timeline.list().segments().equals(before);
                });
        assertThat(node.sql("select archived_count > 0 and failed_count = 0 from pg_stat_archiver"))
                .isEqualTo("t");
        await(node, "select last_success <= now() and error is null from ha.archive_verification");
        assertThat(node.sql("show archive_mode")).isEqualTo("on");
        node.sql("alter system set archive_timeout = 0");
        node.sql("insert into t values (2)");
        var last = RecoveryTarget.ofLsn(node.sql("select pg_current_wal_lsn()"));
        stop(node);
        var original = timeline.list();
        assertThat(original.windows().getLast().newest().lsn())
                .as("a stop archives the rest")
                .isGreaterThanOrEqualTo(last.value());

        var restored = restore(RecoveryTarget.ofName("one row"));

        await(restored, "select count(*) = 1 from t");
        await(
                restored,
                "select timeline <> '%s' from ha.recovery_window".formatted(timeline.name()));
        assertThat(timeline.list()).isEqualTo(original);
        verify(timeline);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void anOutage_isReported_losesNothingWithinTheLimit_andBeyondItEndsInANewBaseBackup()
            throws Exception {
        var node = configure("n0");
        found(breakableArchive(), node);
        breakArchive();
        writeHalfAMegabyte(node);
        await(
                node,
                "select detail like '%archiving fails%' and failed_count > 0 from ha.health,"
                        + " pg_stat_archiver");
        writeHalfAMegabyte(node);
        mendArchive();
        awaitArchived(node);
        assertThat(timeline(node).list().gaps()).isEmpty();

        breakArchive();
        node.sql("alter system set ha.archive_keep_size = '100kB'");
        long last = Long.parseLong(node.sql("select max(log_index) from ha.verify_replicas()"));
        Await.until(
                "the log is given up",
                () -> {
                    writeHalfAMegabyte(node);
                    return firstLogIndex(node) > last + 1;
                });
        mendArchive();
        await(node, "select count(*) = 2 from ha.recovery_window");
        await(node, "select detail not like '%archiv%' from ha.health");
        verify(timeline(node));

        node.sql("alter system set ha.archive_retention = 1");
        await(node, "select count(*) = 1 from ha.recovery_window");
        var timeline = timeline(node);
        Await.until(
                "only the files of the last base backup are left",
                () -> {
                    var needed =
                            timeline.read(timeline.backups().getLast()).files().stream()
                                    .map(BackupManifest.StateFile::hash)
                                    .collect(Collectors.toSet());
                    return timeline.contents().keySet().equals(needed)
                            && timeline.list().gaps().isEmpty();
                });
        verify(timeline);

        Files.move(folder.resolve("disk/archive"), folder.resolve("disk/unmounted"));
        await(node, "select detail like '%must share the archive%' from ha.health");
        var mountPoint = Files.createDirectory(folder.resolve("disk/archive"));
        await(node, "select detail like '%archiving fails%must be mounted%' from ha.health");
        assertThat(mountPoint).isEmptyDirectory();
        Files.createDirectory(mountPoint.resolve(timeline.name()));
        await(node, "select timeline <> '%s' from ha.recovery_window".formatted(timeline.name()));
    }

    @Test
    @Tag("long")
    void aDirectoryWithoutAParent_isRefused() throws Exception {
        var node = configure("n0");
        var url = "file://" + folder.resolve("db");
        found(url, node);

        assertThatThrownBy(
                        () -> node.sql("alter system set ha.archive = 'file://" + folder + "/a/b'"))
                .hasMessageContaining("mount or create it");
        assertThat(node.sql("show ha.archive")).isEqualTo(url);
    }

    @Test
    @Tag("long")
    void anOlderCopyOfTheArchive_isNotWrittenTo_untilTheOperatorSaysSo() throws Exception {
        var node = configure("n0");
        found(breakableArchive(), node);
        var timeline = timeline(node);
        stop(node);
        var copy = folder.resolve("copy");
        try (var files = Files.walk(folder.resolve("disk"))) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(folder.resolve("disk").relativize(file)));
            }
        }
        start(node);
        retry(node, "insert into t values (1)");
        var count = node.sql("select archived_count from pg_stat_archiver");
        node.sql("insert into t values (2)");
        await(node, "select archived_count > %s from pg_stat_archiver".formatted(count));

        // After a reboot the share is not mounted, and the copy lies below its mount point.
        stop(node);
        Files.delete(folder.resolve("link"));
        Files.createSymbolicLink(folder.resolve("link"), copy);
        var before = timeline.list();
        start(node);
        await(node, "select detail like '%archiving fails%an older copy%' from ha.health");
        assertThat(timeline.list()).isEqualTo(before);

        timeline.delete(ArchiveFiles.MARKER);
        await(node, "select timeline <> '%s' from ha.recovery_window".formatted(timeline.name()));
        await(node, "select detail not like '%archiv%' from ha.health");
    }

    @Test
    @Tag("long")
    void aBaseBackup_uploadsDamagedFilesAgain_inADirectoryAndInS3() throws Exception {
        var plain = configure("plain");
        found(breakableArchive(), plain);
        damageAndBackUp(plain, folder.resolve("disk/archive"));
        stop(plain);

        try (var server = new S3Server(folder)) {
            Files.writeString(folder.resolve("key"), "k".repeat(32));
            var encrypted = configure("encrypted", settingsFor(server), "archive.key_file = key");
            found("s3://bucket/a", encrypted);
            damageAndBackUp(encrypted, folder.resolve("s3/bucket/a"));
            stop(encrypted);
        }
    }

    @Test
    @Tag("long")
    void theVerification_reportsDamage_throughAFailover_andGetsANewBaseBackup() throws Exception {
        var slow = "ha.election_timeout = 3s";
        var nodes = List.of(configure("n0", slow), configure("n1", slow), configure("n2", slow));
        found(breakableArchive(), nodes.toArray(InProcessNode[]::new));
        var node = nodes.getFirst();
        var timeline = timeline(node);
        await(node, "select last_success is not null from ha.archive_verification");
        var verifier = node.sql("select member from ha.archive_verification");
        assertThat(verifier).isNotEqualTo(node.sql("select leader from ha.health"));
        retry(node, "insert into t values (1)");
        awaitArchived(node);
        var segment = timeline.list().segments().getLast();
        var path = folder.resolve("disk/archive").resolve(timeline.path(segment.name()));
        var bytes = Files.readAllBytes(path);
        Files.write(path, new byte[bytes.length]);

        retry(node, "alter system set ha.archive_verify_interval = 1");
        var isReported =
                "select status = 'degraded' and detail like '%%verification fails%%%s%%' from ha.health"
                        .formatted(segment.name());
        await(node, isReported);
        var success = node.sql("select last_success from ha.archive_verification");
        await(node, "select base_backups = 2 from ha.recovery_window");
        var _ =
                ArchiveRestore.checked(
                        RecoveryPlan.of(timeline.files(), null, RecoveryTarget.NEWEST, this), this);
        Await.until(
                "the verifier leads",
                () -> {
                    retry(node, "select ha.switchover('" + verifier + "')");
                    return node.sql("select leader from ha.health").equals(verifier);
                });
        await(node, isReported);
        assertThat(node.sql("select last_success from ha.archive_verification")).isEqualTo(success);

        Files.write(path, bytes);
        await(
                node,
                "select status = 'ok' and last_success > '%s' from ha.health, ha.archive_verification"
                        .formatted(success));
        assertThat(timeline.backups()).as("old damage asks for no further base backup").hasSize(2);
    }

    private static String settingsFor(S3Server server) {
        return "archive.s3 { endpoint = \"%s\", credentials_file = \"%s\" }"
                .formatted(server.endpoint(), server.credentials());
    }

    /// Damages every file of a base backup, in four ways by turns.
    private void damageAndBackUp(InProcessNode node, Path archive) throws Exception {
        var timeline = timeline(node);
        await(node, "select last_success is not null from ha.archive_verification");
        int turn = 0;
        for (var file : timeline.read(timeline.backups().getLast()).files()) {
            var name = timeline.path(file.storedName());
            var path = archive.resolve(name);
            var bytes = Files.readAllBytes(path);
            bytes[bytes.length / 2] ^= 1;
            switch (turn++ % 4) {
                case 0 -> Files.write(path, bytes);
                case 1 -> Files.write(path, Arrays.copyOf(bytes, bytes.length / 2));
                case 2 -> timeline.files().write(name, out -> out.write(bytes));
                default -> Files.delete(path);
            }
        }
        node.sql("alter system set ha.archive_backup_interval = 1");
        Await.until("a second base backup", () -> timeline.backups().size() > 1);
        node.sql("alter system reset ha.archive_backup_interval");

        var second = timeline.read(timeline.backups().get(1)).files();
        assertThat(second)
                .as("files that both base backups have")
                .containsAnyElementsOf(timeline.read(timeline.backups().getFirst()).files());
        for (var file : second) {
            timeline.files().checkContent(timeline.path(file.storedName()), TransferMonitor.NONE);
        }
    }

    private static long firstLogIndex(InProcessNode node) throws IOException {
        try (var files = Files.walk(node.config().directory().resolve("raft"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .mapToLong(
                            name -> Long.parseLong(name.replaceAll("log_(inprogress_)?|-.*", "")))
                    .min()
                    .orElse(0);
        } catch (UncheckedIOException _) {
            // A file was purged during the walk.
            return 0;
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aClusterThatStops_archivesTheCommitsThatEndDuringItsStop() throws Exception {
        var nodes = List.of(configure("n0"), configure("n1"), configure("n2"));
        found(breakableArchive(), nodes.toArray(InProcessNode[]::new));
        var first = nodes.getFirst();
        var timeline = timeline(first);
        first.sql("alter system set archive_timeout = '1h'");
        retry(first, "select ha.switchover('n0')");
        stop(nodes.get(1));
        var leader = Objects.requireNonNull(running.remove(first));
        var gateway = leader.gateway();

        long committed;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var session = DriverManager.getConnection(first.jdbcUrl());
                var statement = session.createStatement()) {
            session.setAutoCommit(false);
            statement.execute("select 1");
            var stopped = threads.submit(leader::close);
            Await.until("the leader hands over", () -> !gateway.status().isLeader());
            committed = commitAfterHandOver(nodes.get(2));
            Await.until(() -> gateway.store().position().index() >= committed);
            session.commit();
            stopped.get();
        }

        assertThat(timeline.list().lastIndex()).isGreaterThanOrEqualTo(committed);
    }

    /// Commits on a new leader after it has archived its first segment, and returns the index.
    private long commitAfterHandOver(InProcessNode leader) throws Exception {
        awaitArchived(leader);
        leader.sql("insert into t values (1)");
        return Objects.requireNonNull(running.get(leader)).gateway().store().position().index();
    }

    /// The test does not stop the node, because its successor would archive the commits too.
    @Test
    @Tag("long")
    @Tag("release")
    void aLeaderThatStopsRightAfterItsElection_archivesTheNewestCommits() throws Exception {
        var slow = "ha.election_timeout = 3s";
        var nodes = List.of(configure("n0", slow), configure("n1", slow), configure("n2", slow));
        found(breakableArchive(), nodes.toArray(InProcessNode[]::new));
        var timeline = timeline(nodes.getFirst());
        nodes.getFirst().sql("alter system set archive_timeout = '1h'");

        for (var next : nodes) {
            var node = Objects.requireNonNull(running.get(next));
            var other = nodes.get((nodes.indexOf(next) + 1) % nodes.size());
            retry(other, "select ha.switchover('%s')".formatted(other.config().name()));
            awaitArchived(other);
            other.sql("insert into t values (1)");
            var gateway = Objects.requireNonNull(running.get(other)).gateway();
            long committed = gateway.store().position().index();

            var switchover = "select ha.switchover('%s')".formatted(next.config().name());
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var switched = threads.submit(() -> other.sql(switchover));
                var _ =
                        Deadline.in(Duration.ofMinutes(1))
                                .await(
                                        Duration.ofMillis(1),
                                        () -> node.gateway().status().isLeader());
                node.archiver().flush();

                assertThat(timeline.list().lastIndex()).isGreaterThanOrEqualTo(committed);
                assertThat(switched.get()).isEqualTo(next.config().name());
            }
        }
    }

    @Test
    @Tag("long")
    void aFollowerTakesTheBaseBackups_andFillsInWhatANewLeaderLacks() throws Exception {
        var slow = "ha.election_timeout = 3s";
        var nodes = List.of(configure("n0", slow), configure("n1", slow), configure("n2", slow));
        found(breakableArchive(), nodes.toArray(InProcessNode[]::new));
        var first = nodes.getFirst();
        var timeline = timeline(first);
        var taker = timeline.read(timeline.backups().getFirst()).member();
        assertThat(taker).isNotEqualTo(first.sql("select leader from ha.health"));
        first.sql("alter system set ha.archive_backup_interval = 1");
        Await.until("a second base backup", () -> timeline.backups().size() > 1);
        first.sql("alter system reset ha.archive_backup_interval");
        assertThat(timeline.read(timeline.backups().get(1)).member()).isEqualTo(taker);

        var lagging = nodes.getLast();
        stop(lagging);
        retry(first, "insert into t values (0)");
        long stoppedAt =
                Long.parseLong(first.sql("select max(log_index) from ha.verify_replicas()"));
        Await.until(
                "the others have purged what it lacks",
                () -> {
                    writeHalfAMegabyte(first);
                    return firstLogIndex(first) > stoppedAt
                            && firstLogIndex(nodes.get(1)) > stoppedAt;
                });
        breakArchive();
        writeHalfAMegabyte(first);
        start(lagging);
        Await.until(
                "it leads",
                () -> {
                    retry(first, "select ha.switchover('n2')");
                    return first.sql("select leader from ha.health").equals("n2");
                });
        mendArchive();

        awaitArchived(first);
        await(
                first,
                "select status = 'ok' and (select count(*) from ha.recovery_window) = 1 from"
                        + " ha.health");
        assertThat(timeline.list().gaps()).as("the leader lacked entries").isNotEmpty();
        verify(timeline);
    }

    @Test
    @Tag("long")
    void inS3_aMemberWithAnotherKey_isReported_andWritesNothing() throws Exception {
        try (var server = new S3Server(folder)) {
            var s3 = settingsFor(server) + ", ha.election_timeout = 3s";
            Files.writeString(folder.resolve("key"), "k".repeat(32));
            var key = "archive.key_file = key";
            var nodes =
                    List.of(
                            configure("n0", s3, key),
                            configure("n1", s3, key),
                            configure("n2", s3, "archive.key_file = key2"));
            var own = Files.copy(folder.resolve("key"), folder.resolve("key2"));
            found("s3://bucket/a/b", nodes.toArray(InProcessNode[]::new));
            var first = nodes.getFirst();
            var timeline = timeline(first);

            Files.writeString(own, "x".repeat(32));
            await(
                    first,
                    "select status = 'degraded' and detail like '%another key%' from ha.health");
            stop(nodes.getLast());
            start(nodes.getLast());
            retry(first, "select ha.switchover('n2')");
            retry(first, "insert into t values (1)");
            await(first, "select detail like '%archiving fails%another key%' from ha.health");
            Files.writeString(own, "k".repeat(32));
            await(first, "select status = 'ok' from ha.health");
            awaitArchived(first);

            assertThat(ArchiveFolder.all(timeline.files())).hasSize(1);
            nodes.forEach(this::stop);
            verify(timeline);
            var restored = restore(RecoveryTarget.NEWEST, s3, key);
            await(restored, "select count(*) > 0 from t");
        }
    }
}
