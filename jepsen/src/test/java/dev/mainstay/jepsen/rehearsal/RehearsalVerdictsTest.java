package dev.mainstay.jepsen.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Capacity;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Plants wrong results in the checks of a [Rehearsal].
class RehearsalVerdictsTest {

    private final Timeline timeline = new Timeline(Capacity.FULL);

    @Test
    void aLeak_isFound_inObjectsInArraysAndInBoth() {
        var before = new Usage.Holdings(50, 20, 100);

        assertThat(new Usage.Holdings(55, 32, 100).isLevelWith(before)).isTrue();
        assertThat(
                        List.of(
                                new Usage.Holdings(67, 20, 100),
                                new Usage.Holdings(50, 45, 100),
                                new Usage.Holdings(65, 43, 100),
                                new Usage.Holdings(50, 20, 201)))
                .noneMatch(after -> after.isLevelWith(before));
    }

    @Test
    void aLostOrRepeatedRow_isFound() {
        var rows = List.of("a", "b");
        timeline.compare("another order", rows, List.of("b", "a"));
        timeline.compare("a planted loss", rows, List.of("a"));
        timeline.compare("a planted repetition", rows, List.of("a", "b", "b"));

        assertThat(timeline.verdicts())
                .map(Timeline.Verdict::holds)
                .containsExactly(true, false, false);
    }

    @ParameterizedTest
    @CsvSource({
        "DISTURBS_NODES, 110, 120, true",
        "DISTURBS_NODES, 110, 120.1, false",
        "PAUSES_NODES, 110, 120.1, false",
        "SWITCHES_SITES, 99, 159, true",
        "SWITCHES_SITES, 89, 101, false",
        "SWITCHES_SITES, 149, 161, false",
        "SWITCHES_SITES, 200, 211, false"
    })
    void aWaitAboveTenSeconds_failsTheRun_exceptWhileTheSitesSwitch(
            Timeline.Effect effect, double due, double ended, boolean holds) {
        timeline.add(new Timeline.Step("a step", effect, 100, 150));
        timeline.waited(new Timeline.LongWait("planted", "leader", due, ended, List.of()));

        timeline.judgeWaits();

        assertThat(timeline.verdicts()).map(Timeline.Verdict::holds).containsExactly(holds);
    }

    @ParameterizedTest
    @CsvSource({
        "DISTURBS_NODES, 08006, false, true",
        "DISTURBS_NODES, XX000, false, false",
        "PAUSES_NODES, 08006, false, false",
        "MOVES_LEADER, 40001, false, false",
        "MOVES_LEADER, 57P01, false, false",
        "MOVES_LEADER, 57P01, true, true",
        "NONE, 57P01, true, false"
    })
    void aStep_explainsOnlyItsOwnErrors(
            Timeline.Effect effect, String state, boolean endsOnDemotion, boolean isExplained)
            throws Exception {
        timeline.step(
                "a step",
                effect,
                () ->
                        timeline.failed(
                                "a request",
                                new SQLException("planted", state),
                                timeline.now(),
                                "",
                                endsOnDemotion));

        assertThat(timeline.cause(timeline.failures().getFirst()).isPresent())
                .isEqualTo(isExplained);
    }

    @ParameterizedTest
    @CsvSource({
        "60, 9, '', true, PASS",
        "60, 11, '', true, FAIL",
        "60, 9, 57P03, true, FAIL",
        "59, 9, '', true, NOT_JUDGED",
        "59, 11, 57P03, true, NOT_JUDGED",
        "59, 9, XX000, true, FAIL",
        "59, 9, '', false, FAIL"
    })
    void aSlowMachine_leavesOnlyTheWaitsUnjudged(
            int percent, double waited, String error, boolean isRight, Capacity.Verdict result) {
        var run = new Timeline(new Capacity(percent));
        run.waited(new Timeline.LongWait("planted", "leader", 0, waited, List.of()));
        if (!error.isEmpty()) {
            run.failed("a request", new SQLException("planted", error), 0, "", false);
        }

        run.compare("the rows", List.of("a"), List.of(isRight ? "a" : "b"));
        run.judgeWaits();
        run.judgeErrors();

        assertThat(run.result()).isEqualTo(result);
    }

    @Test
    void anIncidentAtTheStandby_explainsOnlyTheErrorsOfADump() {
        timeline.add(new Timeline.Step("a step", Timeline.Effect.DISTURBS_STANDBY, 0, 1_000));
        for (var work : List.of(Timeline.DUMP, "a request")) {
            timeline.failed(work, new SQLException("planted", "08006"), 0, "", false);
        }

        assertThat(timeline.failures())
                .map(failure -> timeline.cause(failure).isPresent())
                .containsExactly(true, false);
    }
}
