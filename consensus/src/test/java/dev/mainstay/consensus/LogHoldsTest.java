package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LogHoldsTest {

    private static final LogIndex DURABLE = new LogIndex(100);

    private final AtomicLong now = new AtomicLong();
    private final LogHolds holds = new LogHolds(Duration.ofSeconds(60), now::get);

    private void pass(int seconds) {
        now.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void withoutAHold_allThatIsDurableMayGo() {
        assertThat(holds.limit(DURABLE)).isEqualTo(DURABLE);
    }

    @Test
    void theOldestHold_counts() {
        holds.hold("a", new LogIndex(40));
        holds.hold("b", new LogIndex(30));
        holds.hold("c", new LogIndex(200));

        assertThat(holds.limit(DURABLE)).isEqualTo(new LogIndex(30));
    }

    @Test
    void aHoldThatNobodyUses_ends() {
        holds.hold("a", new LogIndex(40));
        holds.hold("b", new LogIndex(30));
        pass(50);
        holds.used("a");
        pass(50);

        assertThat(holds.limit(DURABLE)).isEqualTo(new LogIndex(40));
        pass(61);
        holds.used("a");
        assertThat(holds.limit(DURABLE)).isEqualTo(new LogIndex(40));
        // The hold has been in use for 161 s.
        pass(61);
        assertThat(holds.limit(DURABLE)).isEqualTo(new LogIndex(40));
        pass(101);
        assertThat(holds.limit(DURABLE)).isEqualTo(DURABLE);
    }
}
