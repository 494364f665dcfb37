package dev.mainstay.server.condition;

import static dev.mainstay.server.condition.Reports.N0;
import static dev.mainstay.server.condition.Reports.N1;
import static dev.mainstay.server.condition.Reports.N2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.condition.FailedConnection.Port;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// When the leader n0 hands over, and to whom.
class HandoverPolicyTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Reports reports = new Reports();
    private final Map<String, Integer> priorities = new HashMap<>();
    private final FaultAges ages = new FaultAges();
    private final HandoverPolicy policy = new HandoverPolicy(N0, SECOND);

    private List<MemberId> successorsIn(int seconds) {
        var successors = new ArrayList<MemberId>();
        for (int i = 0; i < seconds; i++) {
            ages.advance(SECOND);
            var survey = reports.survey();
            var standings =
                    Grading.of(survey, Assessment.of(survey, ages).unreliable(), priorities);
            var due = policy.check(survey, standings, ages, SECOND);
            if (due != null) {
                successors.add(due.successor());
                policy.transferEnded();
            }
        }
        return successors;
    }

    @Test
    void aLeaderBehindASlowNetwork_handsOver() {
        reports.of(N0).setNetworkMillis(150);

        assertThat(successorsIn(3)).hasSize(1);
    }

    @Test
    void aSlowLeader_handsOverToTheBestVoter() {
        reports.of(N0).setSyncMillis(1_500);
        reports.of(N1).setLagMillis(400);

        assertThat(successorsIn(3)).containsExactly(N2);
    }

    @Test
    void aSlowLeader_handsOverByPriority_andThenByWarmUp() {
        reports.of(N0).setSyncMillis(1_500);
        reports.of(N1).setWarmingUp(true);
        assertThat(successorsIn(3)).containsExactly(N2);

        priorities.put("n1", 1);
        assertThat(successorsIn(4)).containsExactly(N1);
    }

    @Test
    void theHighestPriority_getsTheLeadership_onceItHasKeptUpWithDiskSpace() {
        reports.of(N0).setWarmingUp(true);
        assertThat(successorsIn(60)).as("equal priorities").isEmpty();

        priorities.put("n2", 2);
        assertThat(successorsIn(9)).isEmpty();
        reports.of(N2).setLagMillis(1_500);
        assertThat(successorsIn(20)).isEmpty();
        reports.of(N2).setLagMillis(0).setDiskFull(true);
        assertThat(successorsIn(20)).isEmpty();
        reports.of(N2).setDiskFull(false).setServing(false);
        assertThat(successorsIn(20)).isEmpty();

        priorities.put("n1", 1);
        reports.of(N2).setServing(true);
        assertThat(successorsIn(10)).isEmpty();
        assertThat(successorsIn(1)).containsExactly(N2);
        assertThat(successorsIn(20)).as("the wait has doubled").isEmpty();
        assertThat(successorsIn(1)).containsExactly(N2);
    }

    @Test
    void theBackoffOfAPriority_doesNotKeepAProvenLeaderWithAFault() {
        priorities.put("n2", 1);
        assertThat(successorsIn(100)).hasSize(3);

        reports.of(N0).setSyncMillis(1_500);
        assertThat(successorsIn(3)).containsExactly(N2);
    }

    @Test
    void aLeaderWithAFullDisk_handsOver_evenToASlowVoter_butNotToAFullOne() {
        Reports.ALL.forEach(id -> reports.of(id).setDiskFull(true));
        assertThat(successorsIn(100)).isEmpty();

        reports.of(N2).setDiskFull(false).setSyncMillis(1_500);
        assertThat(successorsIn(2)).containsExactly(N2);
    }

    @Test
    void aMemberWhoseDiskWasSlowBeforeItLed_handsOverAtOnce() {
        reports.of(N0).setLeading(false).setSyncMillis(900);
        assertThat(successorsIn(3)).isEmpty();

        reports.of(N0).setLeading(true);
        assertThat(successorsIn(1)).hasSize(1);
    }

    @Test
    void aMildDelay_mustLastLonger() {
        reports.of(N0).setSyncMillis(150);

        assertThat(successorsIn(5)).isEmpty();
        assertThat(successorsIn(3)).hasSize(1);
    }

    @Test
    void aNearlySeriousDelay_needNotLastMuchLonger() {
        reports.of(N0).setSyncMillis(400);

        assertThat(successorsIn(3)).hasSize(1);
    }

    @Test
    void aLeaderThatAppliesSlowly_handsOver_unlessTheEntriesAreLarge() {
        reports.of(N0).setEntryMillis(60);
        reports.of(N1).setEntryMillis(18);
        assertThat(successorsIn(100)).isEmpty();

        reports.of(N1).setEntryMillis(1);
        assertThat(successorsIn(4)).hasSize(1);
    }

    @Test
    void aBusyLeader_stays_unlessItsDiskIsSlowerThanItsProcessorsExplain() {
        reports.of(N0).setQueueMillis(300).setSyncMillis(120).setEntryMillis(40);
        assertThat(successorsIn(100)).isEmpty();

        reports.of(N0).setSyncMillis(400);
        assertThat(successorsIn(3)).hasSize(1);
    }

    @Test
    void aLeader_stays_ifCommitsWouldStillWaitForASlowDisk() {
        reports.of(N0).setSyncMillis(1_500);
        reports.of(N1).setSyncMillis(600);
        assertThat(successorsIn(100)).isEmpty();

        reports.kill(N1);
        assertThat(successorsIn(100)).isEmpty();
    }

    @Test
    void aMemberThatIsSlowWheneverItLeads_handsOverEverMoreRarely() {
        reports.of(N0).setPausedPercent(60);

        assertThat(successorsIn(600)).hasSizeBetween(5, 10);
        assertThat(successorsIn(600)).hasSizeLessThan(5);
    }

    @Test
    void aLeaderThatOneFollowerCannotCall_handsOverToTheThird() {
        reports.block(Port.GRPC, N0, N1);

        assertThat(successorsIn(3)).containsExactly(N2);
    }

    @Test
    void aLeaderWithoutGrpcInEitherDirection_handsOver() {
        reports.block(Port.GRPC, N0, N1, N2);
        reports.block(Port.GRPC, N1, N0);
        reports.block(Port.GRPC, N2, N0);

        assertThat(successorsIn(3)).hasSize(1);
    }

    @Test
    void aFollowerThatCanCallNobody_movesNoLeader() {
        reports.block(Port.GRPC, N0, N1);
        reports.block(Port.GRPC, N2, N1);

        assertThat(successorsIn(100)).isEmpty();
    }

    @Test
    void aLeader_needsItsSqlPort_butNotItsRaftPort() {
        reports.block(Port.RAFT, N0, N1, N2);
        reports.block(Port.SQL, N0, N1);
        assertThat(successorsIn(100)).isEmpty();

        reports.block(Port.SQL, N0, N2);
        assertThat(successorsIn(3)).hasSize(1);
    }
}
