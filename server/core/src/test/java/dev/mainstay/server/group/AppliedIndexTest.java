package dev.mainstay.server.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AppliedIndexTest {

    private final AppliedIndex applied = new AppliedIndex(7);

    @Test
    void whoWaits_isToldOnce_whenTheIndexIsReached() {
        var told = new AtomicInteger();
        applied.whenAtLeast(7, told::incrementAndGet);
        applied.whenAtLeast(9, told::incrementAndGet);
        assertThat(told).hasValue(1);

        assertThat(applied.advance(8)).isEmpty();
        applied.advance(10).forEach(Runnable::run);

        assertThat(told).hasValue(2);
    }

    /// A member that fetches a checkpoint may lag for an hour, while clients time out and retry.
    @Test
    void whoHasGivenUp_takesNoRoom() {
        var told = new AtomicInteger();
        applied.whenAtLeast(9, told::incrementAndGet);
        for (int i = 0; i < 100_000; i++) {
            applied.whenAtLeast(
                    9,
                    new AppliedIndex.Waiter() {
                        @Override
                        public void reached() {
                            // Nobody waits for it.
                        }

                        @Override
                        public boolean isOver() {
                            return true;
                        }
                    });
        }

        assertThat(applied.waiting()).isLessThan(2_000);
        applied.advance(9).forEach(Runnable::run);
        assertThat(told).hasValue(1);
    }
}
