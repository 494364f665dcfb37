package dev.mainstay.sql.error;

import dev.mainstay.support.Deadline;
import dev.mainstay.support.SessionPolls;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A wait for another node or for the log, like PostgreSQL's `WaitLatch`. The wait shows in
/// `wait_event`, returns false at its deadline, and throws the `SqlException` of a cancel request,
/// a timeout or a termination. It needs no session: on other threads, only the deadline and an
/// interrupt end it. Immutable.
///
/// **The request that a wait gives up may still be served.** A caller that has asked for a lock or
/// a view must give it back. Cleanup, which must not fail, waits within [Interrupts#hold].
public final class ClusterWait {

    /// How often a blocked thread looks for interrupts. [SessionPolls] stretches all pauses while
    /// many threads wait.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    /// The longest pause, and the only one of a thread that is woken for its result.
    private static final Duration PAUSE_MAX = Duration.ofMillis(200);

    /// A pause is at least this fraction of the time waited so far. Waits are long on an overloaded
    /// or starting node, where frequent polls would take the processors from the awaited work.
    private static final int PAUSE_DIVISOR = 16;

    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private static final ThreadLocal<Waiter> WAITER = ThreadLocal.withInitial(() -> _ -> null);

    private final WaitEvent event;
    private final Deadline deadline;
    private final @Nullable Deadline graceEnd;
    private final long beganNanos = System.nanoTime();

    /// The session for which a thread waits.
    public interface Waiter {
        /// Sets the session's `wait_event`, and returns the event that it had.
        @Nullable WaitEvent show(@Nullable WaitEvent event);

        /// Throws if the wait must end.
        default void checkWait() {
            Interrupts.check();
        }
    }

    /// One blocking call, such as a latch's `await`.
    public interface TimedCall {
        /// Blocks for at most `nanos`, and returns whether the wait is over.
        boolean await(long nanos) throws InterruptedException;
    }

    private ClusterWait(WaitEvent event, Deadline deadline, @Nullable Deadline graceEnd) {
        this.event = event;
        this.deadline = deadline;
        this.graceEnd = graceEnd;
    }

    public static ClusterWait of(WaitEvent event, Deadline deadline) {
        return new ClusterWait(event, deadline, null);
    }

    public static ClusterWait of(WaitEvent event, Duration timeout) {
        return of(event, Deadline.in(timeout));
    }

    /// Returns a wait for something that has a time limit of its own, or for which the client has
    /// chosen to wait without a limit.
    public static ClusterWait withoutDeadline(WaitEvent event) {
        return of(event, UNLIMITED);
    }

    /// Returns this wait, which ignores cancel requests and timeouts for the next second. A write
    /// that is given up has an unknown outcome, which a healthy cluster should never cause.
    public ClusterWait withGrace() {
        return new ClusterWait(event, deadline, Deadline.in(GRACE));
    }

    /// Sets the session for which this thread waits, and returns the one that it had.
    public static Waiter setWaiter(Waiter waiter) {
        var before = WAITER.get();
        WAITER.set(waiter);
        return before;
    }

    /// Polls until a condition holds. An `unpark` ends a pause early.
    public boolean until(Duration pause, BooleanSupplier condition) {
        return condition.getAsBoolean()
                || repeat(
                        pause,
                        nanos -> {
                            LockSupport.parkNanos(nanos);
                            return condition.getAsBoolean();
                        });
    }

    /// Waits for a condition whose author unparks this thread.
    public boolean untilWoken(BooleanSupplier condition) {
        return until(PAUSE_MAX, condition);
    }

    /// Repeats a call that parks this thread, which is woken for its result.
    public boolean untilWoken(TimedCall call) {
        return repeat(PAUSE_MAX, call);
    }

    /// Repeats a blocking call until it succeeds.
    public boolean until(TimedCall call) {
        return repeat(CHECK_INTERVAL, call);
    }

    /// Waits until a future has succeeded or failed.
    public boolean untilDone(Future<?> future) {
        if (future instanceof CompletableFuture<?> completable && !future.isDone()) {
            var thread = Thread.currentThread();
            var _ = completable.whenComplete((_, _) -> LockSupport.unpark(thread));
            return untilWoken(future::isDone);
        }
        return future.isDone()
                || until(nanos -> {
                    try {
                        future.get(nanos, TimeUnit.NANOSECONDS);
                        return true;
                    } catch (ExecutionException | CancellationException | TimeoutException _) {
                        return future.isDone();
                    }
                });
    }

    /// Pauses between two attempts. Returns false, without a pause, if the deadline has passed.
    public boolean pause(Duration pause) {
        if (deadline.hasPassed()) {
            return false;
        }
        var part =
                new ClusterWait(
                        event,
                        deadline.earlier(Deadline.in(Duration.ofNanos(stretched(pause)))),
                        graceEnd);
        var _ = part.untilWoken(() -> false);
        return true;
    }

    private long stretched(Duration pause) {
        long share = (System.nanoTime() - beganNanos) / PAUSE_DIVISOR;
        return Math.max(pause.toNanos(), Math.min(share, PAUSE_MAX.toNanos()));
    }

    private boolean repeat(Duration pause, TimedCall call) {
        var waiter = WAITER.get();
        var outer = waiter.show(event);
        try {
            while (!SessionPolls.call(
                    Math.min(stretched(pause), deadline.remainingNanos()), call::await)) {
                if (Thread.currentThread().isInterrupted()) {
                    throw StatementErrors.terminated();
                }
                if (graceEnd == null || graceEnd.hasPassed()) {
                    waiter.checkWait();
                }
                if (deadline.hasPassed()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw StatementErrors.terminated();
        } finally {
            var _ = waiter.show(outer);
        }
    }
}
