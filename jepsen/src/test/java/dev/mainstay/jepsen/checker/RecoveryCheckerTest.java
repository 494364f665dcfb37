package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryCheckerTest {

    private static final int HEALED = 1_000;

    private static List<String> names(Script script) {
        var recovery = new RecoveryChecker();
        script.history().events().forEach(recovery);
        return recovery.verdict().anomalies().stream().map(Anomaly::name).toList();
    }

    /// Nothing but tries until so many milliseconds after the fault.
    private static Script silentFor(String fault, int tries, int millis) {
        var script = new Script().faultUntil(HEALED, fault, 1);
        for (var i = 0; i < tries; i++) {
            script.invoke(i, "write", 1L).info(i);
        }
        return script.at(HEALED + millis).invoke(99, "write", 1L);
    }

    /// Nodes that were all down have more time.
    @ParameterizedTest(name = "{0}: {1} ms are soon, {2} ms are not")
    @CsvSource({"kill/leader, 14000, 16000", "power/all, 59000, 61000"})
    void aWriteSoonAfterTheLastFault_isARecovery(String fault, int soon, int late) {
        assertThat(names(silentFor(fault, 30, soon).ok(99, 1L, 7))).isEmpty();
        assertThat(names(silentFor(fault, 30, late).ok(99, 1L, 7)))
                .containsExactly("slow-recovery");
    }

    @Test
    void noWriteUntilTheEnd_isNone() {
        assertThat(names(silentFor("kill/leader", 30, 61_000))).containsExactly("slow-recovery");
    }

    @Test
    void whereNobodyWrites_nothingIsToBeAcknowledged() {
        assertThat(names(silentFor("kill/leader", 3, 200_000))).isEmpty();
    }

    @Test
    void duringAFault_nothingIsPromised() {
        var script = new Script().faultUntil(100_000, "partition/random", 1);

        assertThat(names(script.invoke(1, "write", 1L).ok(1, 1L, 5))).isEmpty();
    }
}
