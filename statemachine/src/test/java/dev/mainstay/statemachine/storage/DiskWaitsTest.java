package dev.mainstay.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskWaitsTest {

    private final AtomicLong fetched = new AtomicLong();
    private final DiskWaits waits = new DiskWaits(fetched::incrementAndGet);

    private void read(int times, long nanos) {
        read(waits, times, nanos);
    }

    private static void read(DiskWaits waits, int times, long nanos) {
        for (int i = 0; i < times; i++) {
            waits.add(nanos);
        }
    }

    /// An occasional slow read is a wait for a processor, and must not count as a wait for the
    /// disk.
    @Test
    void seldomWaits_areNone() {
        for (int i = 0; i < 1_000; i++) {
            read(20, 3_000);
            read(1, 5_000_000);
        }

        assertThat(waits.areFrequent()).isFalse();
    }

    @Test
    void slowReads_areNoWaits_asLongAsNothingComesFromDisk() {
        var busy = new DiskWaits(() -> 4_096);

        read(busy, 1_000, 5_000_000);

        assertThat(busy.areFrequent()).isFalse();
    }

    @Test
    void frequentWaits_areForgotten_whenTheyAreOver() {
        read(10, 100_000);
        assertThat(waits.areFrequent()).isTrue();

        read(1_000, 3_000);

        assertThat(waits.areFrequent()).isFalse();
    }
}
