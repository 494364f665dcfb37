package dev.mainstay.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Throttling of repeated login failures.
class LoginThrottleTest {

    private static final long LATER = TimeUnit.SECONDS.toNanos(61);

    @Test
    void eachFailure_doublesThePauseOfItsAddress_untilAMinuteHasPassed() {
        var throttle = new LoginThrottle();

        assertThat(IntStream.range(0, 7).mapToObj(now -> throttle.pauseMillis("a", now)))
                .containsExactly(100L, 200L, 400L, 800L, 1_600L, 3_200L, 3_200L);
        assertThat(throttle.pauseMillis("b", 7)).isEqualTo(100);
        assertThat(throttle.pauseMillis("a", LATER)).isEqualTo(100);
    }

    @Test
    void aLine_isToldOnceAMinute_andOnlySoManyAre() {
        var minute = new ThrottledAudit.Minute();

        assertThat(minute.shouldLog(List.of("a"), 0)).isTrue();
        assertThat(minute.shouldLog(List.of("a"), 1)).isFalse();
        assertThat(
                        IntStream.range(0, 1_000)
                                .filter(i -> minute.shouldLog(List.of("b" + i), 2))
                                .count())
                .isEqualTo(ThrottledAudit.LINES_MAX - 1);
        assertThat(minute.shouldLog(List.of("a"), LATER)).isTrue();
    }
}
