package dev.mainstay.server.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Times are in seconds.
class ArchiveSilenceTest {

    private long now = 10_000;
    private final ArchiveSilence silence =
            new ArchiveSilence(() -> now * 1_000_000_000, () -> now * 1_000_000);

    private boolean isOverdue(long mark, long timeout) {
        return silence.isOverdue(mark * 1_000_000, Duration.ofSeconds(timeout));
    }

    @Test
    void aMark_isOverdue_afterTwoTimeoutsAndAFailover() {
        assertThat(isOverdue(10_000, 60)).isFalse();
        now += 135;
        assertThat(isOverdue(10_000, 60)).isFalse();
        now++;
        assertThat(isOverdue(10_000, 60)).isTrue();
        assertThat(isOverdue(10_000, 0)).isFalse();
    }

    @Test
    void anOldMark_isOverdueAtTheStart_butRenewedOnesAreNot_whateverThePrimarysClockSays() {
        assertThat(isOverdue(now - 3_600, 60)).isTrue();
        for (int i = 0; i < 10; i++) {
            now += 50;
            assertThat(isOverdue(now - 3_600, 60)).isFalse();
        }
    }
}
