package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeadlineTest {

    private static final Deadline FAR = Deadline.in(Duration.ofSeconds(Long.MAX_VALUE));

    @Test
    void aHugeTimeout_doesNotOverflow() {
        var now = Deadline.now();
        assertThat(FAR.hasPassed()).isFalse();
        assertThat(now.hasPassed()).isTrue();
        assertThat(FAR.earlier(now)).isEqualTo(now.earlier(FAR)).isEqualTo(now);
    }

    @Test
    void await_asksOnce_evenAfterTheDeadline() throws InterruptedException {
        assertThat(Deadline.now().await(() -> true)).isTrue();
        assertThat(Deadline.now().await(() -> false)).isFalse();
    }

    @Test
    void await_pollsUntilTheConditionHolds() throws InterruptedException {
        var calls = new AtomicInteger();
        assertThat(FAR.await(() -> calls.incrementAndGet() == 3)).isTrue();
        assertThat(calls).hasValue(3);
    }

    @Test
    void await_endsWithAnInterrupt() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> FAR.await(() -> false)).isInstanceOf(InterruptedException.class);
    }

    @Test
    void backoff_doublesUpToItsLimit_andBeginsAgainAfterAReset() {
        var backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
        assertThat(Stream.generate(backoff::next).limit(5).map(Duration::toSeconds))
                .containsExactly(1L, 2L, 4L, 5L, 5L);
        backoff.reset();
        assertThat(backoff.next()).hasSeconds(1);
    }
}
