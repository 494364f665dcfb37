package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;

/// Lets a call run into its deadline. The deadline is short, to keep tests fast.
final class Deadlines {

    private static final Duration FIRST = Duration.ofMillis(300);
    private static final Duration LAST = Duration.ofSeconds(10);

    interface Call {
        Object on(Database hurried) throws InterruptedException;
    }

    private Deadlines() {}

    /// Returns what the call throws at its deadline, which must be of the expected class.
    ///
    /// A busy machine may pause until the deadline is over before any node has answered, or cut off
    /// the last attempt. The client then rightly knows less than the test expects, so the call is
    /// repeated with a longer deadline. A call that succeeds is never repeated.
    static <T extends MainstayException> T expire(Database database, Class<T> expected, Call call) {
        for (var timeout = FIRST; ; timeout = timeout.multipliedBy(4)) {
            var hurried = database.withTimeout(timeout);
            var thrown = catchThrowable(() -> call.on(hurried));
            boolean isCutOff =
                    thrown instanceof UnavailableException
                            || thrown instanceof OutcomeUnknownException;
            if (expected.isInstance(thrown) || !isCutOff || timeout.compareTo(LAST) > 0) {
                assertThat(thrown).isInstanceOf(expected);
                return expected.cast(thrown);
            }
        }
    }
}
