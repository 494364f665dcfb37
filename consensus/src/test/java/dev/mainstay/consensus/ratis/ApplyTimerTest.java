package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyTimerTest {

    private long millis;
    private final ApplyTimer timer = new ApplyTimer(() -> millis * 1_000_000);

    private void apply(int entries, long millisEach) {
        for (int i = 0; i < entries; i++) {
            timer.begin();
            millis += millisEach;
            timer.end(false);
        }
    }

    @Test
    void theLeastTime_needsSeveralSlowEntries_andExpires() {
        apply(3, 300);
        assertThat(timer.leastMillis()).isZero();
        apply(1, 200);
        assertThat(timer.leastMillis()).isEqualTo(200);
        millis += 3_000;
        assertThat(timer.leastMillis()).isZero();
    }

    @Test
    void theEstimate_followsADiskThatTurnsSlow_andFastAgain() {
        apply(10_000, 1);
        apply(10, 20);
        assertThat(timer.millisFor(101)).isEqualTo(2_000);

        apply(200, 1);
        assertThat(timer.millisFor(101)).isEqualTo(100);
    }

    @Test
    void aRareLargeEntry_staysInTheMean() {
        apply(1, 200);
        apply(99, 0);

        assertThat(timer.millisFor(1_001)).isEqualTo(2_000);
    }

    @Test
    void anEntryThatHangs_countsWithItsAge_andIdleTimeDoesNot() {
        apply(1, 1);
        millis += 60_000;
        assertThat(timer.millisFor(1)).isZero();

        timer.begin();
        millis += 7_000;
        assertThat(timer.millisFor(1)).isEqualTo(7_000);

        timer.end(true);
        millis += 3_000;
        assertThat(timer.millisFor(1)).isEqualTo(3_000);
        assertThat(timer.millisFor(0)).isZero();
    }
}
