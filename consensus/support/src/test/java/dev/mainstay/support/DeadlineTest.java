package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeadlineTest {

    private static final Duration PAUSE = Duration.ofMillis(1);
    private static final Deadline FAR = Deadline.in(Duration.ofSeconds(Long.MAX_VALUE));

    @Test
    void aHugeTimeout_doesNotOverflow() {
        var now = Deadline.now();
        assertThat(FAR.hasPassed()).isFalse();
        assertThat(now.hasPassed()).isTrue();
        assertThat(Deadline.in(Duration.ofSeconds(Long.MIN_VALUE)).hasPassed()).isTrue();
        assertThat(FAR.earlier(now)).isEqualTo(now.earlier(FAR)).isEqualTo(now);
        assertThat(FAR.later(now)).isEqualTo(now.later(FAR)).isEqualTo(FAR);
    }

    @Test
    void await_asksOnce_evenAfterTheDeadline() throws InterruptedException {
        assertThat(Deadline.now().await(PAUSE, () -> true)).isTrue();
        assertThat(Deadline.now().await(PAUSE, () -> false)).isFalse();
    }

    @Test
    void await_pollsUntilTheConditionHolds() throws InterruptedException {
        var calls = new AtomicInteger();
        assertThat(FAR.await(PAUSE, () -> calls.incrementAndGet() == 3)).isTrue();
        assertThat(calls).hasValue(3);
    }

    @Test
    void await_endsWithAnInterrupt() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> FAR.await(PAUSE, () -> false))
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void uninterruptibleWaits_goOnAfterAnInterrupt_andKeepIt() {
        var calls = new AtomicInteger();
        Thread.currentThread().interrupt();
        assertThat(FAR.awaitUninterruptibly(PAUSE, () -> calls.incrementAndGet() == 3)).isTrue();
        assertThat(FAR.awaitRoundTrip(() -> calls.incrementAndGet() == 6)).isTrue();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void everyWait_endsAtTheDeadline() throws InterruptedException {
        var day = Duration.ofDays(1);
        assertThat(Deadline.in(PAUSE).await(day, () -> false)).isFalse();
        assertThat(Deadline.in(PAUSE).awaitUninterruptibly(day, () -> false)).isFalse();
        assertThat(Deadline.in(PAUSE).awaitRoundTrip(() -> false)).isFalse();
        synchronized (this) {
            assertThat(Deadline.now().waitOn(this)).isFalse();
        }
    }

    @Test
    void anUnpark_outlastsASleep_andEndsAPark() throws InterruptedException {
        LockSupport.unpark(Thread.currentThread());
        assertThat(FAR.sleep(PAUSE)).isTrue();
        assertThat(FAR.park(Duration.ofDays(1))).isTrue();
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
