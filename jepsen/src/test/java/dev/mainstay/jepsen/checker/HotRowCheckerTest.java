package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HotRowCheckerTest {

    @Test
    void theSharedRow_mustEqualTheSumOfTheWritersRows() {
        assertThat(anomalies(7, 7)).isEmpty();
        assertThat(anomalies(8, 7)).containsExactly("G1a");
        assertThat(anomalies(6, 7)).containsExactly("lost-update");
    }

    private static List<String> anomalies(long shared, long sum) {
        var script = new Script().invoke(1, "read", null).ok(1, List.of(shared, sum), 0);
        var verdict = new HotRowChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }
}
