package dev.mainstay.support;

import java.time.Duration;
import java.util.concurrent.Callable;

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
        var deadline = Deadline.in(timeout);
        var backoff = new Backoff(Duration.ofMillis(1), Duration.ofMillis(5));
        try {
            while (!condition.call()) {
                if (!deadline.sleep(backoff.next())) {
                    throw new AssertionError("not within " + timeout.toMillis() + " ms: " + what);
                }
            }
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError("while waiting until " + what, e);
        }
    }
}
