package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RoundTimeoutTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RoundTimeout timeout = new RoundTimeout(Duration.ofSeconds(1));

    @Test
    void aSlowAnswer_lengthensTheTimeout_forAWhile() {
        timeout.answered(0, SECOND / 2);
        timeout.answered(SECOND, SECOND + 1);

        assertThat(timeout.nanos(2 * SECOND)).isEqualTo(2 * SECOND);
        assertThat(timeout.nanos(20 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void anAnswerAfterALongFreeze_countsOnlyUpToTheLimit() {
        timeout.answered(0, 600 * SECOND);

        assertThat(timeout.nanos(600 * SECOND))
                .isEqualTo(ReadIndexRounds.ANSWER_TIME_MAX.toNanos());
        assertThat(timeout.nanos(620 * SECOND)).isEqualTo(SECOND);
    }
}
