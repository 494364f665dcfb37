package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ratis.StallDetector.Advice;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    private final StallDetector watch =
            new StallDetector(Duration.ofSeconds(5), Duration.ofSeconds(30));

    private Advice lookAt(long seconds, long last, long flushed) {
        return watch.check(TimeUnit.SECONDS.toNanos(seconds), last, flushed);
    }

    @Test
    void aHangingDisk_costsLeadership_everMoreSeldom_andThenTheMember() {
        assertThat(lookAt(0, 10, 10)).isEqualTo(Advice.NONE);
        assertThat(lookAt(1, 12, 10)).isEqualTo(Advice.NONE);
        for (int second = 2; second < 31; second++) {
            assertThat(lookAt(second, 20, 10))
                    .as("after %d s", second)
                    .isEqualTo(Set.of(6, 11, 21).contains(second) ? Advice.STEP_DOWN : Advice.NONE);
        }
        assertThat(lookAt(31, 20, 10)).isEqualTo(Advice.FAIL);
    }

    @Test
    void aMachineThatStoodStill_saysNothingOfItsDisk() {
        assertThat(lookAt(0, 10, 10)).isEqualTo(Advice.NONE);
        assertThat(lookAt(1, 12, 10)).isEqualTo(Advice.NONE);
        assertThat(lookAt(100, 12, 10)).isEqualTo(Advice.NONE);
        assertThat(lookAt(101, 12, 10)).isEqualTo(Advice.NONE);
        assertThat(lookAt(102, 12, 12)).isEqualTo(Advice.NONE);
    }

    @Test
    void aSlowDisk_isNotAHangingOne() {
        for (int second = 0; second < 100; second++) {
            assertThat(lookAt(second, 1_000, second / 4)).isEqualTo(Advice.NONE);
        }
    }

    @Test
    void anIdleLog_isNotAHangingOne() {
        for (int second = 0; second < 100; second++) {
            assertThat(lookAt(second, 10, 10)).isEqualTo(Advice.NONE);
        }
    }
}
