package dev.mainstay.jepsen.cluster;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Polls a condition on the caller's thread, with a time limit.
public final class Await {

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(20);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

    /// A pause is this many times as long as the check before it. Many checks open connections or
    /// start processes, and would otherwise take the processor from the nodes that they wait for.
    private static final int PAUSE_PER_CHECK = 8;

    private Await() {}

    /// Returns once `condition` holds; [Overdue] after `atMost`.
    public static void until(String what, Duration atMost, BooleanSupplier condition) {
        try {
            await(what, atMost, Deadline.in(atMost), condition);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }

    /// Waits like the other overload, and adds `state` to the message on a timeout.
    public static void until(
            String what, Duration atMost, BooleanSupplier condition, Supplier<String> state) {
        try {
            until(what, atMost, condition);
        } catch (Overdue e) {
            throw new Overdue(what + "; " + state.get(), atMost);
        }
    }

    /// Like [#until], but defers an interrupt until the wait is over. For steps that must not be
    /// left half done.
    public static void patiently(String what, Duration atMost, BooleanSupplier condition) {
        var deadline = Deadline.in(atMost);
        var isInterrupted = false;
        try {
            while (true) {
                try {
                    await(what, atMost, deadline, condition);
                    return;
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void await(
            String what, Duration atMost, Deadline deadline, BooleanSupplier condition)
            throws InterruptedException {
        while (true) {
            long began = System.nanoTime();
            if (condition.getAsBoolean()) {
                return;
            }
            long pauseNanos =
                    Math.clamp(
                            PAUSE_PER_CHECK * (System.nanoTime() - began),
                            SHORTEST_PAUSE.toNanos(),
                            LONGEST_PAUSE.toNanos());
            if (!deadline.sleep(Duration.ofNanos(pauseNanos))) {
                throw new Overdue(what, atMost);
            }
        }
    }

    /// The time was over before the condition held.
    public static final class Overdue extends RuntimeException {

        private static final long serialVersionUID = 1;

        Overdue(String what, Duration atMost) {
            super("not within %d ms: %s".formatted(atMost.toMillis(), what));
        }
    }
}
