package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.OpFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotRowCheckerTest {

    @Test
    void theSharedRow_mustEqualTheSumOfTheWritersRows() {
        assertThat(anomalies(7, 7)).isEmpty();
        assertThat(anomalies(8, 7)).containsExactly("G1a");
        assertThat(anomalies(6, 7)).containsExactly("lost-update");
    }

    @Test
    void aWholeTransaction_isNeitherLostNorInvented() {
        assertThat(anomalies(8, 8)).isEmpty();
        assertThat(anomalies(6, 6)).containsExactly("lost-write");
        assertThat(anomalies(9, 9)).containsExactly("phantom");
    }

    /// Reads after seven acknowledged additions, one with an unknown outcome, and one that has
    /// failed.
    private static List<String> anomalies(long shared, long sum) {
        var script = new Script();
        for (int i = 0; i < 7; i++) {
            script.call("add", null);
        }
        script.invoke(2, "add", null)
                .info(2)
                .invoke(3, "add", null)
                .fail(3, OpFailure.Kind.CONFLICT);
        script.invoke(1, "read", null).ok(1, List.of(shared, sum), 0);
        var verdict = new HotRowChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }
}
