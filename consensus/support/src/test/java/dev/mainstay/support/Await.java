package dev.mainstay.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Waits in a test until a condition holds, and fails the test if it does not hold in time.
public final class Await {

    /// Long enough for a machine that pauses for seconds.
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Await() {}

    public static void until(Callable<Boolean> condition) {
        until("the condition holds", condition);
    }

    public static void until(String what, Callable<Boolean> condition) {
        until(what, TIMEOUT, condition);
    }

    public static void until(String what, Duration timeout, Callable<Boolean> condition) {
        poll(what, timeout, Duration.ofMillis(5), condition, isMet -> isMet);
    }

    /// Returns the first value of `probe` that `isReached` accepts; a failure shows the last value.
    /// It polls less often than [#until], so the probe may be a request to a server.
    public static <T> T value(String what, Callable<T> probe, Predicate<T> isReached) {
        return poll(what, TIMEOUT, Duration.ofMillis(50), probe, isReached);
    }

    private static <T> T poll(
            String what,
            Duration timeout,
            Duration longestPause,
            Callable<T> probe,
            Predicate<T> isReached) {
        var deadline = Deadline.in(timeout);
        var backoff = new Backoff(Duration.ofMillis(1), longestPause);
        try {
            while (true) {
                T found = probe.call();
                if (isReached.test(found)) {
                    return found;
                }
                if (!deadline.sleep(backoff.next())) {
                    throw new AssertionError(
                            "not within %d ms: %s; found %s"
                                    .formatted(timeout.toMillis(), what, found));
                }
            }
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("while waiting until " + what, e);
        }
    }
}
