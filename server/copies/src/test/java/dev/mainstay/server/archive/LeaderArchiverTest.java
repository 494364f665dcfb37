package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.archive.SimulatedCluster.World;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BackupManifest.StateFile;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.site.PromotionSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the leader does to an archive that it cannot read whole, or that it leaves.
class LeaderArchiverTest implements RecoveryProgress {

    private static final String LEFT = "because ha.archive was changed";

    @TempDir private Path folder;

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000_000L);
    private final Random random = new Random(1);
    private final List<String> said = new ArrayList<>();
    private ArchiveFiles files;
    private World world;
    private SimulatedCluster cluster;

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {
        said.add(line);
    }

    private static ArchiveSettings settings(String url) {
        var period = Duration.ofSeconds(30);
        return new ArchiveSettings(url, Duration.ofNanos(1), period, Duration.ZERO, period, 0);
    }

    @BeforeEach
    void beginArchive() throws Exception {
        var lines = List.of("node.name = n0", "node.directory = n0");
        var config = ConfigLoader.load(Files.write(folder.resolve("node.conf"), lines));
        Files.createDirectories(config.directory());
        files = ArchiveFiles.open("file://" + folder.resolve("archive"), ArchiveAccess.DEFAULT);
        world = new World(folder, clock, config, settings(files.url()));
        cluster = new SimulatedCluster(world, 7, false, world.newDirectory(), new ModelHistory());
        cluster.elect();
        backUp();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /// Lets the retention pass, and has a new leader take a base backup and prune.
    private void backUp() throws IOException {
        clock.addAndGet(40_000_000);
        cluster.elect();
        cluster.commit(random);
        cluster.runLeader();
        cluster.runMember();
        cluster.runLeader();
    }

    /// Creates a timeline whose log cannot be listed.
    private Path addUnreadable(long clusterId) throws IOException {
        var name = ArchiveFolder.create(files, clusterId, false, clock.get()).name();
        return Files.createFile(folder.resolve("archive").resolve(name).resolve("log"));
    }

    @Test
    void nothingIsPruned_whileATimelineThatMayBeAPromotedChild_cannotBeListed() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        var first = own.backups().getFirst();
        var obstacle = addUnreadable(cluster.id());
        var _ = addUnreadable(cluster.id() + 1);
        backUp();
        backUp();
        assertThat(own.backups()).hasSize(3);
        assertThat(cluster.status().failures().count()).isZero();

        Files.delete(obstacle);
        backUp();
        assertThat(own.backups()).doesNotContain(first);
    }

    @Test
    void aBaseBackup_keepsItsFiles_ifADeposedLeaderRequestsItDuringPruning() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        cluster.commit(random);
        cluster.elect();
        cluster.duringPruning(() -> {
            cluster.delayRequest().run();
            cluster.runMember();
        });
        cluster.runLeader();
        assertThat(own.whole(own.backups())).hasSize(2);

        cluster.runLeader();
        assertThat(own.whole(own.backups())).hasSize(2);
    }

    @Test
    void aDelayedRequestForABaseBackup_fails_onceThePrunerDeletes() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        own.touch(BackupManifest.CONTENTS + "/unused");
        var request = cluster.delayRequest();
        cluster.elect();
        var wasPending = new ArrayList<Boolean>();
        cluster.runLeader(_ -> {
            if (wasPending.isEmpty() && !own.contents().containsKey("unused")) {
                request.run();
                wasPending.add(cluster.status().backup().isPending());
            }
        });
        assertThat(wasPending).containsExactly(false);
    }

    @Test
    void aBaseBackup_staysWhole_ifTheDeletionsOfAFormerLeaderArriveAfterIt() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        // Without its manifest, the base backup's files are obsolete, though the state has some.
        var older = own.backups().getLast();
        var deleted = own.read(older).files().stream().map(StateFile::storedName).toList();
        own.delete(older.name());
        own.write(new BackupManifest(StateDigest.of(cluster.store()), "n0", List.of()));
        cluster.elect();
        cluster.runLeader();
        assertThat(own.contents()).isEmpty();

        backUp();
        for (var name : deleted) {
            own.delete(name);
        }

        assertThat(own.read(own.backups().getLast()).files()).isNotEmpty();
        assertThat(own.whole(own.backups())).contains(own.backups().getLast());
    }

    /// Has the member freeze just before it writes a manifest, while a leader prunes the uploaded
    /// files. Returns the files whose deletions are still on their way.
    private Set<Path> writeLateManifest(ArchiveFolder own) throws IOException {
        clock.addAndGet(40_000_000);
        cluster.commit(random);
        cluster.runLeader();
        var contents = folder.resolve("archive").resolve(own.path(BackupManifest.CONTENTS));
        var deleted = new HashMap<Path, byte[]>();
        cluster.beforeManifest(() -> {
            for (var hash : own.contents().keySet()) {
                deleted.put(contents.resolve(hash), Files.readAllBytes(contents.resolve(hash)));
            }
            cluster.withdrawRequest();
            cluster.elect();
            cluster.runLeader();
            deleted.keySet().removeIf(Files::exists);
            for (var file : deleted.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        });
        cluster.runMember();
        assertThat(deleted).isNotEmpty();
        assertThat(own.whole(own.backups())).hasSize(2);
        return deleted.keySet();
    }

    @Test
    void aBaseBackup_staysWhole_ifAnEarlierManifestAndDeletionsAreBothLate() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        var deleted = writeLateManifest(own);
        var late = own.backups().getLast();

        backUp();
        for (var file : deleted) {
            Files.deleteIfExists(file);
        }

        assertThat(own.backups().getLast()).isNotEqualTo(late);
        assertThat(own.whole(own.backups())).contains(own.backups().getLast());
    }

    @Test
    void aLateManifest_doesNotReplaceAnOlderBaseBackup() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        var first = own.backups().getFirst();
        var _ = writeLateManifest(own);

        cluster.withdrawRequest();
        clock.addAndGet(40_000_000);
        cluster.commit(random);
        cluster.elect();
        cluster.runLeader();
        assertThat(own.whole(own.backups())).contains(first);

        backUp();
        backUp();
        assertThat(own.backups()).doesNotContain(first);
    }

    @Test
    void aLateManifest_isPruned_onceItLacksAFile() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        var first = own.backups().getFirst();
        for (var file : writeLateManifest(own)) {
            Files.delete(file);
        }

        cluster.withdrawRequest();
        cluster.elect();
        cluster.runLeader();

        assertThat(own.backups()).containsExactly(first);
        new ArchiveVerification(own, folder.resolve("scratch"), this).run();
    }

    @Test
    void aLateManifest_doesNotPutOffTheNextBaseBackup() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        var _ = writeLateManifest(own);

        cluster.withdrawRequest();
        cluster.elect();
        cluster.runLeader();

        assertThat(cluster.status().backup().isPending()).isTrue();
    }

    @Test
    void aBaseBackup_reusesTheFilesOfEarlierGenerations_andVerifies() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        for (int i = 0; i < 3; i++) {
            own.touch(BackupManifest.CONTENTS + "/unused");
            backUp();
            assertThat(own.contents().keySet().stream().map(ArchiveFiles::contentPart))
                    .doesNotHaveDuplicates();
        }

        for (var hash : own.contents().keySet()) {
            files.checkContent(
                    own.path(BackupManifest.CONTENTS + "/" + hash), TransferMonitor.NONE);
        }
        new ArchiveVerification(own, folder.resolve("scratch"), this).run();
    }

    @Test
    void aNodeThatStops_archivesItsCommits_whileItsArchiverWaitsForAMajority() throws IOException {
        var own = new ArchiveFolder(files, cluster.status().timeline());
        cluster.commit(random);
        long committed = cluster.store().position().index();
        var archived = new ArrayList<Long>();
        cluster.whileAwaitingMajority(() -> {
            assertThat(cluster.flush()).isTrue();
            archived.add(own.list().lastIndex());
        });
        cluster.commit(random);
        cluster.runLeader();

        assertThat(archived).singleElement().matches(index -> index > committed);
        new ArchiveVerification(own, folder.resolve("scratch"), this).run();
    }

    @Test
    void anArchiveThatTheClusterHasLeft_saysSo_untilTheClusterReturns() throws IOException {
        cluster.commit(random);
        cluster.runLeader(settings(""));
        cluster.commit(random);

        var _ = RecoveryPlan.of(files, null, RecoveryTarget.NEWEST, this);
        assertThat(said).anyMatch(line -> line.contains(LEFT));
        assertThatThrownBy(() -> RecoveryPlan.of(files, null, RecoveryTarget.ofLsn("1/0"), this))
                .hasMessageContaining(LEFT);
        assertThat(findUnread()).contains(LEFT);

        cluster.runLeader();
        said.clear();
        var _ = RecoveryPlan.of(files, null, RecoveryTarget.NEWEST, this);
        assertThat(said).isEmpty();
        assertThat(findUnread()).isEmpty();
    }

    private Optional<EpochClaim> successorOf(SimulatedCluster other) throws IOException {
        return new EpochClaims(files, other.id(), Epochs.of(other.store())).successor();
    }

    @Test
    void ofTwoSitesThatWerePromotedWithoutTheArchive_theFirstToReachItWins() throws IOException {
        try (var first = cluster.newStandby();
                var second = cluster.newStandby()) {
            first.promote(new EpochClaim(2, Epoch.Cause.PROMOTION, 10, 0, 7, ""));
            second.promote(new EpochClaim(2, Epoch.Cause.PROMOTION, 11, 0, 7, ""));
            first.runLeader();
            second.runLeader();

            assertThat(successorOf(first)).isEmpty();
            assertThat(successorOf(second)).isPresent();
            assertThat(successorOf(cluster)).isPresent();
            assertThat(second.status().timeline()).isEmpty();
        }
    }

    @Test
    void aRestore_stopsBeforeAPromotion_ifItsTargetIsWithinThePromotionsEntry() throws IOException {
        try (var site = cluster.newStandby()) {
            var fork = site.store().position();
            site.promote(new EpochClaim(2, Epoch.Cause.PROMOTION, 10, 0, 7, ""));
            var target = RecoveryTarget.ofLsn("0/%X".formatted(site.store().position().lsn() - 1));
            site.runLeader();

            var image = world.newDirectory();
            ArchiveRestore.of(RecoveryPlan.of(files, null, target, this), this).writeTo(image);

            assertThat(said.getLast()).contains("LSN 0/%X,".formatted(fork.lsn()));
            try (var restored = StateImage.openReadOnly(image)) {
                assertThat(Epochs.of(restored).promotions()).isEmpty();
            }
        }
    }

    @Test
    void anEmptyCluster_underTheIdOfAnEarlierOne_isAnotherDatabase() throws IOException {
        var _ =
                new EpochClaims(files, 7, Epochs.NONE)
                        .create(new EpochClaim(2, Epoch.Cause.PROMOTION, 10, 0, 7, ""));
        try (var empty =
                new SimulatedCluster(world, 7, false, world.newDirectory(), new ModelHistory())) {
            empty.elect();
            empty.runLeader();

            assertThat(empty.status().isOpen()).isTrue();
            assertThat(successorOf(empty)).isEmpty();
        }
    }

    /// Returns why a standby with the cluster's present state would not be promoted.
    private String findUnread() throws IOException {
        try (var reader = ArchiveReader.open(files.url(), ArchiveAccess.DEFAULT, null, "")) {
            return PromotionSteps.findUnread(reader, cluster.store(), false);
        }
    }
}
