package dev.mainstay.sql.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClusterWaitTest {

    /// A pause of the machine only lowers the count.
    @Test
    void aLongWait_pollsLessAndLessOften() {
        var polls = new AtomicInteger();

        assertThat(
                        ClusterWait.of(WaitEvent.LOG_APPLY, Duration.ofMillis(400))
                                .until(Duration.ofMillis(1), () -> polls.incrementAndGet() < 0))
                .isFalse();

        assertThat(polls.get()).isLessThan(100);
    }
}
