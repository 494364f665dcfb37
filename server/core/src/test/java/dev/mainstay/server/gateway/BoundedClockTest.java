package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BoundedClockTest {

    private static final long DAY = TimeUnit.DAYS.toMicros(1);

    private long nanos;
    private final BoundedClock clock = new BoundedClock(() -> nanos);

    @Test
    void aHostThatBeganWithItsClockAhead_isBelievedOnlySoFar() {
        assertThat(clock.now(400 * DAY, 100 * DAY)).isEqualTo(100 * DAY);
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(clock.now(400 * DAY, 400 * DAY)).isEqualTo(100 * DAY + DAY / 24);
    }

    @Test
    void aClockThatIsRight_isBelieved() {
        clock.now(100 * DAY, 100 * DAY);
        nanos += TimeUnit.HOURS.toNanos(25);
        assertThat(clock.now(101 * DAY, 100 * DAY)).isEqualTo(101 * DAY);
    }

    @Test
    void aStateThatIsNew_beginsWithItsFirstChange() {
        assertThat(clock.now(100 * DAY, 0)).isZero();
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(clock.now(100 * DAY, 100 * DAY)).isEqualTo(100 * DAY);
    }
}
