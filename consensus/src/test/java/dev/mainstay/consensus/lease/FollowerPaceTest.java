package dev.mainstay.consensus.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FollowerPaceTest {

    private static final long MILLI = 1_000_000;

    private final FollowerPace pace = new FollowerPace();
    private long now;
    private long index;

    private void store(int entries, long lateMillis) {
        for (int i = 0; i < entries; i++) {
            pace.otherHas(++index, now);
            now += lateMillis * MILLI;
            pace.has(index, now);
        }
    }

    @Test
    void oneLongPause_costsNoLease() {
        store(10, 1);
        store(1, 300);
        assertThat(pace.keepsUp(now)).isTrue();
    }

    @Test
    void aSlowDisk_getsNoLease_untilItIsFastAgain() {
        store(5, 30);
        pace.heartbeatTook(MILLI, MILLI);
        assertThat(pace.keepsUp(now + 5_000 * MILLI)).isFalse();
        store(5, 1);
        assertThat(pace.keepsUp(now)).isTrue();
    }

    @Test
    void aHangingDisk_getsNoLease() {
        pace.otherHas(1, now);
        assertThat(pace.keepsUp(now + 10 * MILLI)).isTrue();
        assertThat(pace.keepsUp(now + 60_000 * MILLI)).isFalse();
    }

    @Test
    void aDistantFollower_getsNoLease_beforeAnythingIsWritten() {
        for (int i = 0; i < 5; i++) {
            pace.heartbeatTook(30 * MILLI, 2 * MILLI);
        }
        assertThat(pace.keepsUp(now)).isFalse();
    }
}
