package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Which syncs make a disk count as slow.
class SyncProbeTest {

    private long millis;
    private final SyncProbe probe =
            new SyncProbe(TestHooks.NONE.disk(), Path.of("unused"), () -> millis * 1_000_000);

    private long after(long... syncs) {
        for (long sync : syncs) {
            probe.began();
            millis += sync;
            probe.ended();
        }
        return probe.millis();
    }

    @Test
    void slowSyncs_countFromTheSecond_untilTheyEnd() {
        assertThat(after(1, 900, 1)).isEqualTo(1);
        assertThat(after(800)).isEqualTo(800);
        assertThat(after(1, 1, 1)).isEqualTo(1);
    }

    @Test
    void aSyncThatHangs_countsWithItsAge() {
        probe.began();
        millis += 24_000;

        assertThat(probe.millis()).isEqualTo(24_000);
    }
}
