package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.Cluster.LeaderChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a new leader reports about the outage that it has ended. Times are in seconds.
final class LeaderHistoryTest {
    private static final long SECOND = 1_000_000;

    @TempDir Path directory;

    private long now = 1_000;
    private int processes;
    private final LeaderHistory own = process();
    private final LeaderHistory other = process();

    /// Returns the history of a new process, whose monotonic clock is like no other's.
    private LeaderHistory process() {
        long offset = ++processes * -7_777L;
        return new LeaderHistory(
                Duration.ofSeconds(1), () -> (now + offset) * SECOND, () -> now * SECOND);
    }

    private LeaderHistory restart(LeaderHistory old) {
        var file = directory.resolve("leaders" + processes);
        var saving = process();
        var saved = new LeaderHistoryFile(file, saving);
        saving.restore(old.save());
        saved.save();
        var next = process();
        var _ = new LeaderHistoryFile(file, next);
        return next;
    }

    private void follow(String leader, long term, long until, LeaderHistory... members) {
        for (; ; now++) {
            for (var member : members) {
                member.noteLeader(leader, term, 0);
            }
            if (now == until) {
                return;
            }
        }
    }

    /// Returns the previous leader, the reason, and when the outage began and was detected.
    private String elect(LeaderHistory winner, long served, boolean isOffered, byte[]... reports) {
        var election = new Outage.Election("n0", 9, served, isOffered, 7, now * SECOND);
        var outage = new Outage(winner, election);
        outage.noteReports(List.of(reports), winner.now());
        outage.noteCommit();
        LeaderChange change = Objects.requireNonNull(outage.event().change());
        assertThat(change.committedMicros()).isEqualTo(now * SECOND);
        return "%s %s %d %d"
                .formatted(
                        change.previous(),
                        change.reason(),
                        change.heardMicros() / SECOND,
                        change.detectedMicros() / SECOND);
    }

    @Test
    void theFirstLeader_hasFollowedNobody() {
        assertThat(elect(own, 0, false)).isEqualTo(" start 0 1000");
    }

    @Test
    void aSurvivor_knowsWhenItLastHeardTheLeader_andWhenItFirstStood() {
        follow("n1", 1, 1_010, own);
        now = 1_012;
        own.noteElection();
        now = 1_086;
        own.noteElection();

        assertThat(elect(own, 1, false)).isEqualTo("n1 failover 1010 1012");
    }

    @Test
    void aLeaderThatNeverServed_hasEndedNoOutage() {
        follow("n1", 1, 1_010, own);
        now = 1_070;
        follow("n2", 2, 1_075, own);

        assertThat(elect(own, 1, false)).isEqualTo("n1 failover 1010 1070");
        assertThat(elect(own, 2, true)).isEqualTo("n2 switchover 1075 1075");
    }

    @Test
    void aWinnerThatWasDownEarlier_learnsTheBeginningFromASurvivor() {
        follow("n1", 1, 1_010, own, other);
        var restarted = restart(own);
        follow("n1", 1, 1_500, other);
        now = 1_576;

        assertThat(elect(restarted, 1, false, other.report())).isEqualTo("n1 failover 1500 1576");
        assertThat(elect(process(), 1, false, other.report())).isEqualTo("n1 failover 1500 1576");
    }

    @Test
    void afterAllWereDown_theMemberThatRanLongestKnowsTheBeginning() {
        follow("n1", 1, 1_010, own, other);
        follow("n1", 1, 1_020, other);
        now = 1_100;

        assertThat(elect(restart(own), 1, false, restart(other).report()))
                .isEqualTo("n1 start 1020 1100");
    }

    @Test
    void aMemberOfAnEarlierRelease_orOneThatIsSilent_changesNothing() {
        follow("n0", 1, 1_010, own);
        now = 1_030;

        assertThat(elect(own, 1, false, new byte[] {0}, new byte[0]))
                .isEqualTo("n0 failover 1010 1030");
    }

    @Test
    void oldMessagesAfterAFreeze_areNoSignOfLife_butLastingOnesAre() {
        follow("n1", 1, 1_010, own);
        now = 1_080;
        follow("n1", 1, 1_080, own);
        assertThat(elect(own, 1, false)).isEqualTo("n1 failover 1010 1080");
        assertThat(elect(own, 1, true)).isEqualTo("n1 switchover 1080 1080");

        follow("n1", 1, 1_082, own);
        assertThat(elect(own, 1, false)).isEqualTo("n1 failover 1082 1082");
    }

    @Test
    void aDamagedFile_isIgnored() throws IOException {
        var file = Files.writeString(directory.resolve("leaders"), "1 at 9x n1\n\0\0\n1 at 5 n");
        var _ = new LeaderHistoryFile(file, own);

        assertThat(elect(own, 1, false)).isEqualTo(" start 0 1000");
    }
}
