package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.sql.service.Cluster.LeaderChange;
import org.junit.jupiter.api.Test;

final class LeaderHistoryTest {

    private final LeaderHistory leaderHistory = new LeaderHistory();

    @Test
    void theFirstLeader_hasFollowedNobody() {
        leaderHistory.noteElection(10);

        assertThat(leaderHistory.becomeLeader("n0", 1, LeadershipOffer.NONE, 0, 7, 20))
                .isEqualTo(new LeaderChange("", "start", 0, 10, 0, 7));
    }

    @Test
    void whoIsAskedByALeaderThatServed_leadsByASwitchover() {
        leaderHistory.noteLeader("n1", 1, 10, 11);
        leaderHistory.noteElection(20);
        leaderHistory.noteElection(25);

        assertThat(leaderHistory.becomeLeader("n0", 2, new LeadershipOffer(2, false), 1, 7, 30))
                .isEqualTo(new LeaderChange("n1", "switchover", 10, 20, 0, 7));
    }

    @Test
    void aPlaceThatIsPassedOn_isOneFailoverFromTheLeaderThatDied() {
        leaderHistory.noteLeader("n1", 1, 10, 11);
        leaderHistory.noteElection(20);
        leaderHistory.noteLeader("n2", 2, 30, 31);
        leaderHistory.noteLeader("n2", 2, 35, 36);
        leaderHistory.noteElection(40);

        assertThat(leaderHistory.becomeLeader("n0", 3, new LeadershipOffer(3, true), 1, 7, 50))
                .isEqualTo(new LeaderChange("n1", "failover", 10, 20, 0, 7));
    }

    @Test
    void soIsOneThatWasPassedOnBetweenTwoLooks() {
        leaderHistory.noteLeader("n1", 1, 10, 11);

        assertThat(leaderHistory.becomeLeader("n0", 3, new LeadershipOffer(3, true), 1, 7, 50))
                .isEqualTo(new LeaderChange("n1", "failover", 10, 50, 0, 7));
    }

    @Test
    void aLeaderThatServedAfterAll_isThePreviousOne() {
        leaderHistory.noteLeader("n1", 1, 10, 11);
        leaderHistory.noteLeader("n2", 2, 30, 31);
        leaderHistory.noteLeader("n2", 2, 9_000, 9_001);

        assertThat(leaderHistory.becomeLeader("n0", 3, new LeadershipOffer(3, true), 2, 7, 9_050))
                .isEqualTo(new LeaderChange("n2", "failover", 9_000, 9_050, 0, 7));
    }

    @Test
    void whoGetsItsPlaceBack_wasAwaySinceItLastServed() {
        leaderHistory.becomeLeader("n0", 1, LeadershipOffer.NONE, 0, 7, 20);
        leaderHistory.noteLeader("n0", 1, 9_000, 9_000);
        leaderHistory.noteLeader("n2", 2, 9_020, 9_021);

        assertThat(leaderHistory.becomeLeader("n0", 3, new LeadershipOffer(3, true), 1, 8, 9_050))
                .isEqualTo(new LeaderChange("n0", "failover", 9_000, 9_021, 0, 8));
    }
}
