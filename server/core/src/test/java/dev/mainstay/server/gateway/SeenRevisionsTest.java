package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SeenRevisionsTest {

    private long now = Long.MAX_VALUE - 500;
    private final SeenRevisions seen = new SeenRevisions(10, () -> now);

    private void pass(long micros) {
        now += TimeUnit.MICROSECONDS.toNanos(micros);
    }

    @Test
    void theNewestRevision_thatIsOldEnough_isFound() {
        seen.add(5);
        pass(4);
        seen.add(6);
        pass(6);
        seen.add(7);
        pass(10);
        seen.add(8);

        assertThat(seen.before(21)).isZero();
        assertThat(seen.before(20)).isEqualTo(5);
        assertThat(seen.before(11)).isEqualTo(5);
        assertThat(seen.before(10)).isEqualTo(7);
        assertThat(seen.before(0)).isEqualTo(8);

        assertThat(seen.firstWithin(21)).isEqualTo(5);
        assertThat(seen.firstWithin(20)).isEqualTo(7);
        assertThat(seen.firstWithin(10)).isEqualTo(8);
        assertThat(seen.firstWithin(0)).isEqualTo(Long.MAX_VALUE);
    }
}
