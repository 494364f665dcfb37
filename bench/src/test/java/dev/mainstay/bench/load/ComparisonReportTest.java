package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/// Two sides, some rounds, one verdict.
class ComparisonReportTest {

    private static Measured measured(long calls) {
        var latencies = new Histogram(3);
        latencies.recordValue(1_000_000);
        return new Measured(
                calls, Duration.ofSeconds(1), latencies, Map.of(), Duration.ZERO, Duration.ZERO);
    }

    private static ComparisonReport of(long... rates) {
        var report = new ComparisonReport("a", "b");
        for (int i = 0; i < rates.length; i++) {
            report.add(Phase.PUT_256, i % 2, measured(rates[i]));
        }
        return report;
    }

    @Test
    void aRatioIsThatOfOneRound_howeverFastTheMachineWasThen() {
        var report = of(100, 210, 120, 250, 140, 200);

        assertThat(report.passed()).isTrue();
        assertThat(report.markdown()).contains("| 120 | 210 | **2.08** |");
    }

    @Test
    void fewerThanTwiceAsManyPuts_areNotEnough() {
        assertThat(of(100, 199, 100, 198, 100, 300).exitCode()).isEqualTo(3);
    }

    @Test
    void aWrongResponse_isWorseThanAMissedTarget() {
        var report = of(100);
        var second = Duration.ofSeconds(1);
        var wrong = Map.of("no revision", 1L);
        report.add(
                Phase.PUT_256, 1, new Measured(1, second, new Histogram(3), wrong, second, second));

        assertThat(report.exitCode()).isEqualTo(1);
    }
}
