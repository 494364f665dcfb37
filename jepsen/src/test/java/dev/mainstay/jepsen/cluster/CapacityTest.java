package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {

    @ParameterizedTest
    @CsvSource({
        "60, true, true, PASS",
        "60, true, false, FAIL",
        "60, false, true, FAIL",
        "59, true, true, NOT_JUDGED",
        "59, true, false, NOT_JUDGED",
        "59, false, true, FAIL"
    })
    void aWrongAnswer_failsOnEveryMachine_andASlowMachineNeverPasses(
            int percent, boolean isRight, boolean isInTime, Verdict verdict) {
        assertThat(new Capacity(percent).verdict(isRight, isInTime)).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"400, 64, 30", "100, 64, 30", "70, 32, 30", "60, 22, 30", "10, 22, 300"})
    void theLoadFollowsTheCapacity_andNoLimitGrowsWhileWaitsAreJudged(
            int percent, int clients, int seconds) {
        var capacity = new Capacity(percent);

        assertThat(capacity.clients(64)).isEqualTo(clients);
        assertThat(capacity.patience(Duration.ofSeconds(30))).hasSeconds(seconds);
    }

    @Test
    void binTest_countsUnjudgedWaitsNeitherAsPassedNorAsFailed(@TempDir Path scratch)
            throws IOException {
        var script =
                """
                . ../bin/testing/steps.sh
                scratch=$1 passed=0 failed=() unjudged=()
                ends() { echo "$2"; return "$1"; }
                {
                  check_with_waits ends 0 PASS
                  check_with_waits ends "$2" "$3"
                  check_with_waits ends "$2" "another program's code"
                  check_with_waits ends 1 "$3"
                } >/dev/null
                echo "$passed passed, ${#failed[@]} failed, ${#unjudged[@]} not judged"
                """;
        var code = Integer.toString(Verdict.NOT_JUDGED.exitCode());
        var text = Verdict.NOT_JUDGED.text();

        var ran =
                ExternalCommand.run(
                        List.of("bash", "-c", script, "-", scratch.toString(), code, text),
                        Duration.ofMinutes(1));

        assertThat(ran.out()).isEqualTo("1 passed, 2 failed, 1 not judged\n");
    }
}
