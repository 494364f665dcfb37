package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.ProgressChecker.OWN_ROW;
import static dev.mainstay.jepsen.checker.ProgressChecker.SHARED_ROW;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressCheckerTest {

    @Test
    void aClientOfAHealthyMajority_mayWaitEightSeconds() {
        assertThat(names(waiting(3, 10, 18).fault("slow/sync-one", 5, 30, 1))).isEmpty();
        assertThat(names(waiting(3, 10, 18.1).fault("slow/sync-one", 5, 30, 1)))
                .containsExactly("long-wait");
        assertThat(names(waiting(3, 10, 19))).containsExactly("long-wait");
    }

    @Test
    void errors_endNoWait_andTheFindingSaysWhoWaitedUnderWhichFault() {
        var history = waiting(3, 16, 20).failed(0, SHARED_ROW, 10, 15).fault("port/grpc", 5, 30, 1);

        assertThat(history.anomalies(new ProgressChecker()))
                .map(Anomaly::explanation)
                .singleElement()
                .asString()
                .contains(
                        "client of n0",
                        "shared-row",
                        "from 10.0 s to 20.0 s",
                        "under port/grpc",
                        "57P03");
    }

    @Test
    void aFinding_saysIfItsFaultMayHaveBegunLate() {
        var span = new TimeSpan(9_000_000_000L, 45_000_000_000L);
        var late = new TimeSpan(21_000_000_000L, span.to());

        assertThat(new RecordedFault("slow/sync-two", "planted", List.of(), span, late))
                .hasToString(
                        "slow/sync-two from 9.0 s to 45.0 s (planted), whose injection took until"
                                + " 21.0 s");
        assertThat(new RecordedFault("slow/sync-two", "planted", List.of(), span, span))
                .hasToString("slow/sync-two from 9.0 s to 45.0 s (planted)");
    }

    @Test
    void aWait_isExcused_onAnImpairedNodeOrWithoutAHealthyMajority() {
        assertThat(names(waiting(3, 10, 30).fault("slow/sync-one", 5, 30, 0))).isEmpty();
        assertThat(names(waiting(3, 10, 30).fault("slow/sync-two", 5, 30, 1, 2))).isEmpty();
        assertThat(names(waiting(4, 10, 30).fault("slow/sync-two", 5, 30, 1, 2))).isEmpty();
        assertThat(names(waiting(5, 10, 30).fault("slow/sync-two", 5, 30, 1, 2)))
                .containsExactly("long-wait");
        assertThat(names(waiting(3, 10, 30).fault("clock/jump", 5, 30, 0)))
                .containsExactly("long-wait");
    }

    @Test
    void aWait_countsOn_whenAnotherNodeIsImpairedMeanwhile() {
        assertThat(names(waiting(3, 10, 22).fault("pause/leader", 14, 18, 1)))
                .containsExactly("long-wait");
    }

    @Test
    void aRestartedNode_isJudged_onceItHasServedOrSoonAfterTheNextRoundBegins() {
        var starting = busy(2).ok(2, OWN_ROW, 5, 45).fault("kill/follower", 5, 10, 2);

        assertThat(names(starting)).isEmpty();
        assertThat(names(starting.fault("clock/jump", 20, 21, 0))).containsExactly("long-wait");
        assertThat(names(waiting(3, 5, 40).fault("kill/follower", 5, 10, 0)))
                .containsExactly("long-wait");
    }

    @Test
    void anOutage_mustEndWithItsFault_unlessAllNodesHaveToStart() {
        assertThat(names(outage().fault("slow/sync-all", 5, 25, 0, 1, 2))).isEmpty();
        assertThat(names(outage().fault("slow/sync-all", 5, 20, 0, 1, 2)))
                .containsExactly("long-outage");
        assertThat(names(outage().fault("kill/all", 5, 20, 0, 1, 2))).isEmpty();
    }

    @Test
    void aNodeThatNeverServesAgain_isFound() {
        var history = busy(2).failed(2, OWN_ROW, 5, 50).fault("kill/follower", 5, 10, 2);

        assertThat(names(history)).containsExactly("never-recovered");
    }

    @Test
    void aStallOfTheMachine_excusesOnlyItsOwnLength() {
        assertThat(names(waiting(3, 10, 22).stall(12, 17))).isEmpty();
        assertThat(names(waiting(3, 10, 22).stall(12, 15))).containsExactly("long-wait");
    }

    @Test
    void stalls_cannotExcuseMostOfARun() {
        assertThat(names(waiting(3, 5, 45).stall(5, 45))).containsExactly("unknown");
    }

    private static TimedHistory outage() {
        return new TimedHistory().ok(0, OWN_ROW, 5, 30).ok(1, OWN_ROW, 5, 30).ok(2, OWN_ROW, 5, 30);
    }

    /// Plants one wait of n0 for the shared row.
    private static TimedHistory waiting(int nodes, double from, double to) {
        return busy(nodes).ok(0, SHARED_ROW, from, to).steady(0, SHARED_ROW, 50, 60);
    }

    private static TimedHistory busy(int nodes) {
        var history = new TimedHistory();
        for (int node = 0; node < nodes; node++) {
            history.steady(node, OWN_ROW, 0, 60);
        }
        return history;
    }

    private static List<String> names(TimedHistory history) {
        return history.anomalies(new ProgressChecker()).stream().map(Anomaly::name).toList();
    }
}
