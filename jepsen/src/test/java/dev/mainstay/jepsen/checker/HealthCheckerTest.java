package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.HealthChecker.HEALTH;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HealthCheckerTest {

    private static final String SLOW = "n1 syncs slowly";

    @Test
    void everyHealthyNode_mustNameALastingFaultWithinFifteenSeconds() {
        assertThat(names(slow(30).steady(0, HEALTH, 24, 30, "degraded", SLOW))).isEmpty();
        assertThat(names(slow(30).steady(0, HEALTH, 25, 30, "degraded", SLOW)))
                .containsExactly("unnamed-fault");
        assertThat(names(slow(30))).containsExactly("unnamed-fault");
    }

    @Test
    void anAnswer_needsBothAStatusAndTheName() {
        assertThat(names(slow(30).steady(0, HEALTH, 10, 30, "ok", SLOW)))
                .containsExactly("unnamed-fault");
        assertThat(names(slow(30).steady(0, HEALTH, 10, 30, "degraded", "n10 lags")))
                .containsExactly("unnamed-fault");
    }

    @Test
    void aFault_mustStayNamedWhileItLasts() {
        var history = slow(30).steady(0, HEALTH, 12, 27, "degraded", SLOW);

        assertThat(names(history.ok(0, HEALTH, 29.9, 30.1, "ok", ""))).isEmpty();
        assertThat(names(history.ok(0, HEALTH, 28, 29, "ok", "")))
                .containsExactly("forgotten-fault");
    }

    @Test
    void aShortFault_anImpairedObserver_andAStalledMachine_areExcused() {
        assertThat(names(slow(24))).isEmpty();
        assertThat(names(slow(30).fault("pause/leader", 12, 14, 0))).isEmpty();
        assertThat(names(slow(30).stall(11, 20))).isEmpty();
    }

    /// Plants a slow disk of n1 from second 10 on, which n2 names at once.
    private static TimedHistory slow(int until) {
        return new TimedHistory()
                .fault("slow/sync-one", 10, until, 1)
                .steady(0, HEALTH, 0, 10, "ok", "")
                .steady(1, HEALTH, 0, 40, "ok", "")
                .steady(2, HEALTH, 10, 40, "degraded", SLOW);
    }

    private static List<String> names(TimedHistory history) {
        return history.anomalies(new HealthChecker()).stream().map(Anomaly::name).toList();
    }
}
