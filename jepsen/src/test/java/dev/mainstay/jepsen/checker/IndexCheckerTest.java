package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class IndexCheckerTest {

    @Test
    void aRowThatOnlyOneScanFinds_isAnAnomaly() {
        assertThat(anomalies(0, 0)).isEmpty();
        assertThat(anomalies(1, 0)).containsExactly("index-differs");
        assertThat(anomalies(0, 1)).containsExactly("index-differs");
    }

    private static List<String> anomalies(long plain, long unique) {
        var history = new Script().call("compare", List.of(plain, unique)).history();
        return new IndexChecker().check(history).anomalies().stream().map(Anomaly::name).toList();
    }
}
