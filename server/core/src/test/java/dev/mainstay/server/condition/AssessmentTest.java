package dev.mainstay.server.condition;

import static dev.mainstay.server.condition.Reports.ALL;
import static dev.mainstay.server.condition.Reports.N0;
import static dev.mainstay.server.condition.Reports.N1;
import static dev.mainstay.server.condition.Reports.N2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.condition.FailedConnection.Port;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Which members health names, and which of them no longer count.
class AssessmentTest {

    private final Reports reports = new Reports();
    private final FaultAges ages = new FaultAges();
    private Survey survey = reports.survey();
    private Assessment last = Assessment.NONE;

    private Assessment after(int seconds) {
        for (int i = 0; i < seconds; i++) {
            ages.advance(Duration.ofSeconds(1));
            survey = reports.survey().remembering(survey, last.impaired(), ages);
            last = Assessment.of(survey, ages);
        }
        return last;
    }

    @Test
    void aStarvedVoter_staysNamedForAWhile_whenItMissesPolls() {
        reports.of(N1).setPausedPercent(80);
        assertThat(after(5).unreliable()).containsExactly(N1);

        reports.kill(N1);
        assertThat(after(4).problems())
                .containsExactly("n1 is paused or gets no processor 80 % of the time");
        assertThat(after(4)).isEqualTo(Assessment.NONE);
    }

    @Test
    void aVoterBehindASlowNetwork_isNamed_unlessItsOwnThreadsAreTheCause() {
        reports.of(N0).setNetworkMillis(300);
        var found = after(5);
        assertThat(found.problems())
                .containsExactly("n0 needs 0.3 s longer than usual to reach the other members");
        assertThat(found.unreliable()).isEmpty();

        reports.of(N0).setQueueMillis(100);
        assertThat(after(5)).isEqualTo(Assessment.NONE);
    }

    @Test
    void aVoterThatAppliesSlowly_isNamedWithoutLag_unlessAllDo() {
        reports.of(N0).setEntryMillis(300);
        assertThat(after(5).problems())
                .containsExactly("n0 needs 0.3 s to apply an entry of the log");
        assertThat(reports.survey().seriousDelay(N0)).contains(Delay.APPLY);

        ALL.forEach(id -> reports.of(id).setEntryMillis(300));
        assertThat(after(5)).isEqualTo(Assessment.NONE);
    }

    @Test
    void aSlowVoter_isNamedAndNotCounted_whileItsFaultLasts() {
        reports.of(N1).setSyncMillis(1_500);
        assertThat(after(2).problems()).isEmpty();

        var found = after(3);
        assertThat(found.problems()).containsExactly("n1 needs 1.5 s to sync its disk");
        assertThat(found.impaired()).containsExactly(N1);
        assertThat(found.unreliable()).containsExactly(N1);

        reports.of(N1).setSyncMillis(2);
        assertThat(after(1)).isEqualTo(Assessment.NONE);
    }

    @Test
    void equallySlowVoters_areNamed_andKeepTheirClients() {
        ALL.forEach(id -> reports.of(id).setSyncMillis(1_000));
        reports.of(N2).setLagMillis(3_000);

        var found = after(5);

        assertThat(found.problems()).hasSize(4);
        assertThat(found.impaired()).isEmpty();
        assertThat(found.unreliable()).isEmpty();
    }

    @Test
    void twoSlowVoters_doNotCount_butKeepTheirClients() {
        reports.of(N1).setSyncMillis(2_500);
        reports.of(N2).setSyncMillis(2_500);

        var found = after(5);

        assertThat(found.unreliable()).containsOnly(N1, N2);
        assertThat(found.impaired()).isEmpty();
    }

    @Test
    void theOnlyMemberThatAnswers_isComparedWithNobody() {
        reports.kill(N0);
        reports.kill(N1);
        reports.of(N2).setSyncMillis(600);

        assertThat(after(5).unreliable()).isEmpty();
    }

    @Test
    void hungDisks_doNotCount_evenIfTheyAreTheMajority() {
        reports.of(N1).setSyncMillis(24_000);
        reports.of(N2).setSyncMillis(24_000);

        assertThat(after(1).unreliable()).containsOnly(N1, N2);
    }

    @Test
    void aBlockedPort_isBlamedOnItsOwner() {
        reports.block(Port.RAFT, N0, N1, N2);

        var found = after(5);

        assertThat(found.problems()).contains("n1 cannot connect to the Raft port of n0 (refused)");
        assertThat(found.unreliable()).containsExactly(N0);
        assertThat(found.impaired()).isEmpty();
    }

    @Test
    void withoutNewConnections_noFailureIsSurvived() {
        reports.block(Port.RAFT, N0, N1, N2);
        reports.block(Port.RAFT, N1, N0, N2);
        reports.block(Port.RAFT, N2, N0, N1);

        assertThat(after(5).unreliable()).containsOnly(N1, N2);
    }

    @Test
    void membersThatAreDownOrStarting_castNoDoubtOnTheirCallers() {
        reports.block(Port.GRPC, N1, N0);
        reports.block(Port.GRPC, N2, N0);
        reports.kill(N1);
        reports.of(N2).setServing(false);

        assertThat(after(5)).isEqualTo(Assessment.NONE);
    }

    @Test
    void onePause_isNoStarvation_butAQuotaIs() {
        var meter = new PauseMeter();
        meter.slept(10_000);
        assertThat(meter.percent()).isZero();

        for (int i = 0; i < 30; i++) {
            meter.slept(100);
        }
        assertThat(meter.percent()).isEqualTo(90);
    }

    @Test
    void repeatedPauses_countAsStarvationForTenSeconds_andOnePauseDoesNot() {
        var meter = new PauseMeter();
        meter.slept(10_000);
        sleepFor(meter, 3, 0);
        assertThat(meter.isStarved()).isFalse();

        sleepFor(meter, 2, 100);
        assertThat(meter.isStarved()).isTrue();

        sleepFor(meter, 10, 0);
        assertThat(meter.percent()).isZero();
        assertThat(meter.isStarved()).isTrue();
        sleepFor(meter, 1, 0);
        assertThat(meter.isStarved()).isFalse();
    }

    /// Lets seconds pass, in each of which one sleep ends late by a multiple of 20 ms.
    private static void sleepFor(PauseMeter meter, int seconds, int lateMillis) {
        for (int second = 0; second < seconds; second++) {
            meter.slept(20 + lateMillis);
            for (int millis = 20 + lateMillis; millis < 1_000; millis += 20) {
                meter.slept(20);
            }
        }
    }

    @Test
    void theLag_isTheAgeOfTheOldestCommitThatIsNotApplied() {
        var meter = new LagMeter();
        long second = 1_000_000_000;

        assertThat(meter.update(0, 10, 9)).isZero();
        assertThat(meter.update(second, 20, 9)).isEqualTo(1_000);
        assertThat(meter.update(5 * second, 20, 15)).isEqualTo(4_000);
        assertThat(meter.update(6 * second, 21, 20)).isZero();
    }
}
