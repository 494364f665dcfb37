package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SessionPollsTest {

    private static final long MILLI = 1_000_000;

    @Test
    void aPause_growsOnlyWhenManyThreadsPoll_andWithinALimit() {
        assertThat(SessionPolls.stretch(5 * MILLI, 64)).isEqualTo(5 * MILLI);
        assertThat(SessionPolls.stretch(5 * MILLI, 640)).isEqualTo(50 * MILLI);
        assertThat(SessionPolls.stretch(MILLI / 2, 1_064)).isEqualTo(50 * MILLI);
        assertThat(SessionPolls.stretch(25 * MILLI, 5_000)).isEqualTo(200 * MILLI);
        assertThat(SessionPolls.stretch(900 * MILLI, 5_000)).isEqualTo(900 * MILLI);
    }
}
