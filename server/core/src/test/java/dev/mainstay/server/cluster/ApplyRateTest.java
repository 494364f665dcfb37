package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.Cluster.Rate;
import org.junit.jupiter.api.Test;

class ApplyRateTest {

    private static final long SECOND = 1_000_000_000;

    private final ApplyRate applyRate = new ApplyRate();

    @Test
    void aBurstPasses_andItsPeakStays() {
        applyRate.add(0, 0, "state");
        applyRate.add(SECOND / 10, 5_000, "state");
        applyRate.add(SECOND, 5_000, "state");
        assertThat(applyRate.rate()).isEqualTo(new Rate(5_000, 5_000));

        for (int i = 1; i <= 10; i++) {
            applyRate.add((1 + i) * SECOND, 5_000 + i * 100, "state");
        }

        assertThat(applyRate.rate()).isEqualTo(new Rate(100, 5_000));
    }

    @Test
    void aCopyOfTheLeadersState_doesNotCount() {
        applyRate.add(0, 0, "state");
        applyRate.add(SECOND, 1_000_000, "copy");
        applyRate.add(2 * SECOND, 1_000_100, "copy");

        assertThat(applyRate.rate()).isEqualTo(new Rate(100, 100));
    }
}
