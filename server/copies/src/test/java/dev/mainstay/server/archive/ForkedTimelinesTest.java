package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.TimelineEpoch;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.support.LsnText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores, follows and prunes an archive with several timelines. Each commit writes a row that is
/// named by a letter; `+` stands for a promotion or a restore.
class ForkedTimelinesTest implements RecoveryProgress {
    private static final RecoveryTarget NEWEST = RecoveryTarget.NEWEST;

    @TempDir private Path folder;

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000_000L);
    private final List<ScriptedCluster> clusters = new ArrayList<>();
    private final List<String> said = new ArrayList<>();
    private ArchiveFiles files;
    private ScriptedCluster east;

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {
        said.add(line);
    }

    @BeforeEach
    void beginArchive() throws IOException {
        files = ArchiveFiles.open("file://" + folder.resolve("archive"), ArchiveAccess.DEFAULT);
        east = kept(new ScriptedCluster(files, folder, clock, 7));
    }

    @AfterEach
    void close() {
        clusters.forEach(ScriptedCluster::close);
    }

    private ScriptedCluster kept(ScriptedCluster cluster) {
        clusters.add(cluster);
        return cluster;
    }

    private RecoveryPlan plan(@Nullable ScriptedCluster named, RecoveryTarget target)
            throws IOException {
        return RecoveryPlan.of(files, named == null ? null : named.name(), target, this);
    }

    /// Restores, and returns the rows.
    private String restore(@Nullable ScriptedCluster named, RecoveryTarget target)
            throws IOException {
        var image = folder.resolve("restored" + clock.incrementAndGet());
        ArchiveRestore.checked(plan(named, target), this).writeTo(image);
        var rows = new StringBuilder();
        try (var restored = StateImage.openReadOnly(image)) {
            "abcdefxyz"
                    .chars()
                    .filter(row -> restored.record(ScriptedCluster.row(row).bytes()) != null)
                    .forEach(rows::appendCodePoint);
        }
        return rows.toString();
    }

    /// Returns the timeline in which the restore of a target would end.
    private String lastTimeline(RecoveryTarget target) throws IOException {
        var plan = plan(null, target);
        return (plan.segments().isEmpty() ? plan.timeline() : plan.segments().getLast().timeline())
                .name();
    }

    private void assertRefused(RecoveryTarget target, String cause) {
        assertThatThrownBy(() -> plan(null, target)).hasMessageContaining(cause);
    }

    private void verify() throws IOException {
        ArchiveVerification.runAll(files, null, folder.resolve("scratch"), this);
    }

    private static RecoveryTarget lsn(LogPoint at) {
        return RecoveryTarget.ofLsn(LsnText.of(at.lsn()));
    }

    private static RecoveryTarget time(LogPoint at) {
        return RecoveryTarget.ofTime(LogPoint.timeText(at.micros()));
    }

    private ArchiveReader follow(ScriptedCluster named, String reached) throws IOException {
        return ArchiveReader.open(files.url(), ArchiveAccess.DEFAULT, named.name(), reached);
    }

    private List<String> obsolete(ScriptedCluster pruner, long horizonMicros) throws IOException {
        return new OldTimelines(
                        TimelineTree.read(files),
                        ArchivedTimeline.read(pruner.timeline()),
                        horizonMicros)
                .obsolete(horizonMicros).stream().map(ArchivedTimeline::name).toList();
    }

    @Test
    void aRestore_followsPromotions_beforeTheirFirstBaseBackups() throws IOException {
        var early = east.commitAndShip('b');
        east.createRestorePoint("point");
        var unarchived = east.commit('c');
        var west = kept(east.copy());
        west.promote();
        var late = west.commitAndShip('d');
        var back = kept(west.copy());
        back.promote();
        back.commitAndShip('e');

        assertThat(restore(null, NEWEST)).isEqualTo("abcde");
        assertThat(restore(null, lsn(unarchived))).isEqualTo("abc");
        assertThat(lastTimeline(time(early))).isEqualTo(east.name());
        assertThat(lastTimeline(time(late))).isEqualTo(west.name());
        assertThat(plan(null, RecoveryTarget.ofName("point")).target()).isEqualTo(lsn(early));
        verify();

        west.timeline().delete(west.timeline().segmentsAfter(-1).getFirst().name());
        assertRefused(NEWEST, back.name() + ", has no base backup yet");
        assertThatThrownBy(this::verify).hasMessageContaining("has no base backup yet");
    }

    @Test
    void lostCommits_areLeftOut_andAnLsnThatBothTimelinesHave_isRefused() throws IOException {
        var shared = east.commit('b');
        var west = kept(east.copy());
        var lost = east.commitAndShip('x');
        east.createRestorePoint("lost");
        east.createRestorePoint("both");
        west.promote();
        west.commitAndShip('c');
        west.createRestorePoint("both");

        assertThat(restore(null, NEWEST)).isEqualTo("abc");
        assertThat(said)
                .anyMatch(line -> line.startsWith("leaves out what the timeline " + east.name()));
        assertThat(restore(null, time(lost))).isEqualTo("abx");
        assertThat(restore(west, time(lost))).isEqualTo("ab");
        assertThat(plan(east, NEWEST).target().value()).isEqualTo(lost.index());
        assertThat(lastTimeline(lsn(shared))).isEqualTo(east.name());
        assertThat(lastTimeline(RecoveryTarget.ofName("lost"))).isEqualTo(east.name());
        assertRefused(lsn(lost), "may mean different states");
        assertRefused(RecoveryTarget.ofName("both"), "may mean different states");
    }

    @Test
    void clustersThatRanSideBySide_areNotGuessedBetween_unlessTheOlderWasFenced()
            throws IOException {
        var west = kept(east.copy());
        west.promote();
        var rival = kept(east.copy());
        rival.promote();
        assertThat(lastTimeline(NEWEST)).isEqualTo(rival.name());

        west.ship();
        assertRefused(NEWEST, "their clusters ran side by side");
        west.fence();
        assertThat(lastTimeline(NEWEST)).isEqualTo(rival.name());

        east.commitAndShip('x');
        assertRefused(NEWEST, "their clusters ran side by side");
        east.fence();
        assertThat(lastTimeline(NEWEST)).isEqualTo(rival.name());
        east.commitAndShip('y');
        assertRefused(NEWEST, "their clusters ran side by side");
    }

    @Test
    void aClaimedEpoch_decidesBetweenClustersThatRanSideBySide_whateverTheirClocksSay()
            throws IOException {
        var west = kept(east.copy());
        clock.addAndGet(-TimeUnit.HOURS.toMicros(2));
        west.promote();
        west.commitAndShip('b');
        east.commitAndShip('x');
        new TimelineEpoch(7, 1, false).write(east.timeline());
        new TimelineEpoch(7, 2, false).write(west.timeline());
        assertRefused(NEWEST, "their clusters ran side by side");

        new TimelineEpoch(7, 2, true).write(west.timeline());
        assertThat(restore(null, NEWEST)).isEqualTo("ab");
        new TimelineEpoch(7, 3, true).write(east.timeline());
        assertThat(restore(null, NEWEST)).isEqualTo("ax");
    }

    @Test
    void aLostSegment_doesNotTurnAnAmbiguousLsn_intoTheOtherTimelinesState() throws IOException {
        var west = kept(east.copy());
        east.commit('x');
        var ambiguous = east.commitAndShip('y');
        west.promote();
        west.commitAndShip('b');
        west.ship();
        kept(west.copy()).promote();

        west.timeline().delete(west.timeline().segmentsAfter(-1).getLast().name());
        assertRefused(lsn(ambiguous), "may mean different states");
    }

    @Test
    void aLostLinkToTheParent_doesNotTurnAnAmbiguousLsn_intoTheParentsState() throws IOException {
        var restored = kept(east.copy());
        var ambiguous = east.commitAndShip('x');
        restored.restore(9, false);
        restored.commitAndShip('b');

        restored.timeline().delete(TimelineHistory.files(restored.timeline()).getLast());
        assertRefused(lsn(ambiguous), "may mean different states");
    }

    @Test
    void aClusterWhoseClockIsBehind_isNotTakenForOneThatHadStopped() throws IOException {
        var west = kept(east.copy());
        west.promote();
        var beside = east.commitAndShip('x');
        long error = TimeUnit.HOURS.toMicros(2);
        clock.addAndGet(-error);
        west.commitAndShip('b');
        clock.addAndGet(error);
        var later = east.commitAndShip('y');
        new TimelineEpoch(7, 2, true).write(west.timeline());
        new TimelineEpoch(7, 3, true).write(east.timeline());

        assertRefused(time(beside), "may mean different states");
        assertRefused(time(later), "may mean different states");
    }

    @Test
    void aRestoredCluster_isTheNewest_butNeedsItsOwnBaseBackup() throws IOException {
        east.commitAndShip('b');
        var restored = kept(east.copy());
        var trial = kept(east.copy());
        east.commit('x');
        var abandoned = east.commitAndShip('y');
        trial.restore(8, true);
        trial.commitAndShip('z');
        assertThat(lastTimeline(NEWEST)).isEqualTo(east.name());

        restored.restore(9, false);
        var first = restored.commitAndShip('c');
        assertRefused(NEWEST, restored.name() + ", has no base backup yet");
        assertRefused(lsn(first), "may mean different states");
        assertRefused(time(first), "is outside the recovery window");
        assertThat(lastTimeline(time(abandoned))).isEqualTo(east.name());
        restored.backUp();
        assertThat(lastTimeline(NEWEST)).isEqualTo(restored.name());
        try (var reader = follow(east, "")) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(abandoned.index()), 1))
                    .hasMessageContaining("goes on as a new cluster");
        }
    }

    @Test
    void aTimelineWithoutHistory_isNeverPassedOver_andAnEmptyClusterWithTheOldIdContinuesNothing()
            throws IOException {
        east.commitAndShip('b');
        var west = kept(east.copy());
        west.promoteWithoutHistory();
        west.commitAndShip('c');
        assertRefused(NEWEST, west.name() + ", has no base backup yet");
        west.backUp();
        assertThat(lastTimeline(NEWEST)).isEqualTo(west.name());
        try (var reader = follow(east, "")) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(1), 1))
                    .hasMessageEndingWith("#" + west.name());
        }

        kept(new ScriptedCluster(files, folder, clock, 7));
        assertRefused(NEWEST, "none is known to continue the others");
    }

    @Test
    void aReader_ofATimelineWithoutHistory_noticesARestoreOfItsPredecessor() throws IOException {
        east.commitAndShip('b');
        var west = kept(east.copy());
        var restored = kept(east.copy());
        west.promoteWithoutHistory();
        var last = west.commitAndShip('c');
        west.backUp();
        restored.restore(9, false);
        restored.commitAndShip('d');

        try (var reader = follow(west, "")) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(last.index()), 1))
                    .hasMessageContaining("goes on as a new cluster");
        }
    }

    @Test
    void aReader_noticesARestoreThatHasNoHistory() throws IOException {
        var last = east.commitAndShip('b');
        var restored = kept(east.copy());
        restored.restoreWithoutHistory(9);
        restored.commitAndShip('c');

        try (var reader = follow(east, "")) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(last.index()), 1))
                    .hasMessageContaining("goes on as a new cluster");
        }
    }

    @Test
    void aReader_goesOnAtTheFork_andStaysThereWhenTheOldPrimaryReturns() throws IOException {
        var fork = east.commit('b');
        var west = kept(east.copy());
        var lost = east.commitAndShip('x');
        try (var reader = follow(east, "")) {
            assertThat(reader.readAfter(new LogIndex(lost.index()), 1)).isEmpty();
            assertThat(reader.isLeft()).isFalse();
            west.promote();
            assertThat(reader.readAfter(new LogIndex(lost.index()), 1)).isEmpty();
            assertThat(reader.isLeft()).isTrue();
        }
        try (var reader = follow(east, "")) {
            assertThat(reader.readAfter(new LogIndex(0), 1 << 20)).hasSize(1);
            assertThat(
                            reader.readAfter(new LogIndex(fork.index()), 1)
                                    .getFirst()
                                    .decode()
                                    .leaderMicros())
                    .isEqualTo(west.position().micros());
        }

        east.ship();
        try (var stayed = follow(east, east.name());
                var moved = follow(east, west.name())) {
            assertThat(stayed.followed().timeline().name()).isEqualTo(east.name());
            assertThat(moved.followed().timeline().name()).isEqualTo(west.name());
        }

        west.backUp();
        for (var file : OldTimelines.files(ArchivedTimeline.read(east.timeline()))) {
            east.timeline().delete(file);
        }
        try (var reader = follow(east, west.name())) {
            assertThatThrownBy(() -> reader.readAfter(new LogIndex(0), 1))
                    .isInstanceOf(EntriesGoneException.class);
        }
    }

    @Test
    void anOldTimeline_isDeleted_onceNoStateWithinTheRetentionNeedsIt() throws IOException {
        var unrelated = kept(new ScriptedCluster(files, folder, clock, 8));
        east.commitAndShip('b');
        var trial = kept(east.copy());
        var west = kept(east.copy());
        var rival = kept(east.copy());
        west.promote();
        trial.restore(9, true);
        trial.backUp();
        assertThat(obsolete(west, clock.get())).as("west has no base backup").isEmpty();
        assertThat(obsolete(trial, clock.get())).as("a trial deletes nothing").isEmpty();

        var beforeBackup = west.commitAndShip('c');
        west.commitAndShip('d');
        west.backUp();
        assertThat(obsolete(west, beforeBackup.micros())).isEmpty();
        long horizon = clock.get();
        assertThat(obsolete(west, horizon))
                .containsExactly(east.name(), trial.name())
                .doesNotContain(unrelated.name());

        rival.promote();
        assertThat(obsolete(west, horizon))
                .as("the rival needs east")
                .containsExactly(trial.name());
        trial.ship();
        assertThat(obsolete(west, horizon)).as("the trial runs").isEmpty();
    }
}
