package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.EpochClaims.TakenException;
import dev.mainstay.server.archive.folder.EpochClaims.YieldTo;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.TimelineEpoch;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.FaultyS3Server;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters of one database claim its epochs in an archive.
class EpochClaimsTest {

    @TempDir private Path folder;
    private ArchiveFiles files;
    private ArchiveFolder timeline;

    @BeforeEach
    void beginArchive() throws IOException {
        files = ArchiveFiles.open("file://" + folder.resolve("archive"), ArchiveAccess.DEFAULT);
        timeline = ArchiveFolder.create(files, 7, false, 0);
    }

    private EpochClaims claims(Epochs own) {
        return new EpochClaims(files, 7, own);
    }

    private static EpochClaim second(long holder) {
        return new EpochClaim(2, Cause.PROMOTION, holder, 5, 7, "db" + holder + ":7401");
    }

    private static Epochs holding(EpochClaim claim) {
        return Epochs.NONE.then(
                new Epoch(
                        claim.number(),
                        claim.cause(),
                        claim.holder(),
                        1,
                        claim.rank(),
                        LogPosition.NONE,
                        0));
    }

    private Epochs promote(long holder, YieldTo yieldTo) throws IOException {
        return holding(claims(Epochs.NONE).claimNext(second(holder), yieldTo));
    }

    private void assertOneRivalWins() throws Exception {
        var rivals =
                LongStream.range(10, 16)
                        .<Callable<Epochs>>mapToObj(holder -> () -> promote(holder, YieldTo.CLAIMS))
                        .toList();
        try (var threads = Executors.newCachedThreadPool()) {
            assertThat(threads.invokeAll(rivals))
                    .filteredOn(result -> result.state() == Future.State.FAILED)
                    .hasSize(rivals.size() - 1)
                    .allSatisfy(result ->
                            assertThat(result.exceptionNow())
                                    .isInstanceOf(TakenException.class)
                                    .hasMessageContaining(":7401 has claimed epoch 2"));
        }
        assertThatThrownBy(() -> claims(Epochs.NONE).create(second(20)))
                .isInstanceOf(TakenException.class);
    }

    @Test
    void ofRivals_oneWins_inADirectory() throws Exception {
        assertOneRivalWins();
    }

    @Test
    void ofRivals_oneWins_inS3() throws Exception {
        var keys =
                Files.writeString(
                        folder.resolve("keys"),
                        "aws_access_key_id = id\naws_secret_access_key = secret\n");
        try (var server = new FaultyS3Server(folder.resolve("archive"), 1);
                var bucket =
                        ArchiveFiles.open(
                                FaultyS3Server.URL,
                                new ArchiveAccess(
                                        null,
                                        false,
                                        server.endpoint(),
                                        null,
                                        null,
                                        keys,
                                        ArchiveAccess.Role.NONE))) {
            files = bucket;
            assertOneRivalWins();
        }
    }

    @Test
    void aRepeatedAttempt_keepsItsClaim_andAForcedRivalGoesAboveIt() throws IOException {
        var first = promote(10, YieldTo.CLAIMS);
        assertThat(promote(10, YieldTo.CLAIMS)).isEqualTo(first);
        assertThat(claims(first).successor()).isEmpty();
        assertThat(claims(Epochs.NONE).successor()).isPresent();
        assertThat(claims(holding(second(11))).successor())
                .as("promoted without the archive")
                .isPresent();
        assertThat(claims(Epochs.NONE.withDatabase(8)).successor()).isEmpty();

        var forced = promote(11, YieldTo.NOBODY);
        assertThat(claims(first).successor()).isPresent();
        assertThat(claims(forced).successor()).isEmpty();
        assertThat(forced.outranks(first)).isTrue();
    }

    @Test
    void thePromotionsOfRelease04_countAsEpochs_butFenceNobody() throws IOException {
        TimelineHistory.write(timeline, TimelineTree.read(files), null, "11 2 40 0 3\n13 3 90 0 4");

        assertThat(claims(Epochs.NONE).successor()).isEmpty();
        assertThatThrownBy(() -> promote(10, YieldTo.ANY_SUCCESSOR))
                .hasMessageContaining("has gone on in epoch 3");
        assertThat(promote(10, YieldTo.NOBODY).number()).isEqualTo(4);
    }

    @Test
    void aPromotionOfRelease04_thatItsPrimaryHasOutlived_wasADrill() throws IOException {
        TimelineHistory.write(timeline, TimelineTree.read(files), null, "");
        var drill = ArchiveFolder.create(files, 7, false, 1_000_000);
        TimelineHistory.write(drill, TimelineTree.read(files), null, "11 2 40 0 3");
        timeline.touch(new IdleMark(45, 2_000_000).name());
        drill.touch(new IdleMark(50, 3_000_000).name());
        assertThatThrownBy(() -> promote(10, YieldTo.ANY_SUCCESSOR))
                .hasMessageContaining("has gone on in epoch 2");

        timeline.touch(new IdleMark(45, 4_000_000).name());
        assertThat(promote(10, YieldTo.ANY_SUCCESSOR).number()).isEqualTo(3);
    }

    @Test
    void theClustersThatNoClaimStops_areNamed() throws IOException {
        timeline.touch(new IdleMark(45, 1).name());
        assertThat(claims(Epochs.NONE).describeUnfenced())
                .singleElement()
                .asString()
                .contains("release 0.4");

        new TimelineEpoch(7, 1, false).write(timeline);
        assertThat(claims(Epochs.NONE).describeUnfenced()).isEmpty();
        assertThat(claims(Epochs.NONE.withDatabase(8)).describeUnfenced())
                .singleElement()
                .asString()
                .contains("a database of its own");

        TimelineHistory.markLeft(timeline, 1);
        assertThat(claims(Epochs.NONE).describeUnfenced())
                .singleElement()
                .asString()
                .contains("has left");
    }

    @Test
    void onlyAClusterWithTheHoldersId_isToldToFollow() throws IOException {
        var claim = claims(Epochs.NONE).create(second(10));

        assertThat(claim.adviceFor(7)).contains("site follow db10:7401");
        assertThat(claim.adviceFor(8)).doesNotContain("site follow");
    }

    @Test
    void aDamagedClaim_fencesOnlyLowerEpochs() throws IOException {
        var own = promote(10, YieldTo.CLAIMS);
        var file = folder.resolve("archive/epochs/0000000000000007-0000000002");
        Files.writeString(file, Files.readString(file).replace(" 10 ", " 11 "));

        assertThat(claims(own).successor()).isEmpty();
        assertThat(claims(Epochs.NONE).successor()).isPresent();
    }

    @Test
    void aDirectoryThatIsNotMounted_getsNoClaim() throws IOException {
        DurableFiles.deleteTree(folder.resolve("archive").resolve(timeline.name()));

        assertThatThrownBy(() -> promote(10, YieldTo.NOBODY))
                .hasMessageContaining("has no timeline");
        assertThat(files.folders()).isEmpty();
    }
}
