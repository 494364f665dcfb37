package dev.mainstay.consensus;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Runs a periodic task only while there is work, so that an idle member has no timer wake-ups. Any
/// thread may call [#wake]; the task runs on the timer's thread.
public final class IdleAwareTimer {

    private final ScheduledExecutorService timer;
    private final long nanos;
    private final BooleanSupplier task;
    private final AtomicBoolean isAwake = new AtomicBoolean();

    /// @param task does the due work and returns whether to run again; must not throw
    public IdleAwareTimer(ScheduledExecutorService timer, long millis, BooleanSupplier task) {
        this.timer = timer;
        this.nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        this.task = task;
    }

    /// Schedules the task unless it is scheduled already. Call this after the work is visible to
    /// the task.
    public void wake() {
        if (!isAwake.get() && isAwake.compareAndSet(false, true)) {
            try {
                var _ = timer.schedule(this::runTask, nanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException _) {
                // The timer was shut down, and its owner cancels the pending work.
            }
        }
    }

    /// Clears the flag before running the task, so that work which arrives after the task's check
    /// schedules another run.
    private void runTask() {
        isAwake.set(false);
        if (task.getAsBoolean()) {
            wake();
        }
    }
}
