package dev.mainstay.simulator.machine;

import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A thread of a simulated process. The program sees the `Thread` that it has made, of whatever
/// subclass, while a virtual thread runs that object's code.
final class SimulatedThread {

    static final long FOR_EVER = Long.MAX_VALUE;

    final SimulatedProcess process;
    final Thread visible;
    final Thread virtual;
    final long number;
    final CountDownLatch end = new CountDownLatch(1);
    private final Scheduler scheduler;

    /// The virtual thread's only way back to this object, which [#abandon] cuts.
    private final AtomicReference<Executor> executor = new AtomicReference<>(this::submit);

    long computedNanos;
    private boolean isSuspended;
    private @Nullable Runnable held;

    SimulatedThread(SimulatedProcess process, Thread visible, long number) {
        this.process = process;
        this.visible = visible;
        this.number = number;
        scheduler = process.host().scheduler;
        var link = executor;
        virtual =
                VirtualThreads.create(
                        step -> Objects.requireNonNull(link.get()).execute(step), this::run);
    }

    static SimulatedThread current() {
        return Objects.requireNonNull(Scheduler.running, "this thread is not simulated");
    }

    @SuppressWarnings("DoNotCall") // the visible thread is never started
    private void run() {
        try {
            visible.run();
        } catch (Throwable e) {
            uncaughtHandler().uncaughtException(visible, e);
        } finally {
            process.threads.remove(visible.threadId());
            process.endedThreads.add(visible.threadId());
            end.countDown();
        }
    }

    /// Skips the JDK's thread groups, which would ask the handler of the real process.
    private Thread.UncaughtExceptionHandler uncaughtHandler() {
        var handler = visible.getUncaughtExceptionHandler();
        while (handler instanceof ThreadGroup group && group.getClass() == ThreadGroup.class) {
            handler = group.getParent();
        }
        return handler == null ? process.uncaughtHandler : handler;
    }

    private void submit(Runnable continuation) {
        if (isSuspended) {
            held = continuation;
        } else {
            scheduler.submit(this, continuation);
        }
    }

    /// Waits as in a system call: without using up an unpark or an interrupt. Whoever makes the
    /// condition true must call [#wake]. Returns false after `nanos` of true time.
    boolean await(BooleanSupplier condition, long nanos) {
        long began = scheduler.now();
        var isWaiting = new AtomicBoolean();
        while (!condition.getAsBoolean() && scheduler.now() - began < nanos) {
            if (nanos != FOR_EVER && !isWaiting.getAndSet(true)) {
                scheduler.after(
                        nanos,
                        () -> {
                            if (isWaiting.get()) {
                                wake();
                            }
                        });
            }
            if (!trySuspend()) {
                throw new AssertionError("a thread waits while it initializes a class");
            }
        }
        isWaiting.set(false);
        return condition.getAsBoolean();
    }

    /// Waits for [#wake]. Returns false at once if the thread initializes a class, and so is
    /// pinned.
    @SuppressWarnings("ThreadPriorityCheck") // the yield hands the continuation to submit
    private boolean trySuspend() {
        isSuspended = true;
        Thread.yield();
        boolean wasWoken = !isSuspended;
        isSuspended = false;
        return wasWoken;
    }

    /// Lets other threads run for up to `nanos`. Has no effect at all on a pinned thread.
    void tryPause(long nanos) {
        var timer = new FutureTask<>(this::wake, true);
        scheduler.after(nanos, timer);
        var _ = trySuspend();
        timer.cancel(false);
    }

    void sleep(long nanos) {
        var _ = await(() -> false, nanos);
    }

    void wake() {
        var continuation = held;
        if (continuation != null) {
            held = null;
            isSuspended = false;
            submit(continuation);
        }
    }

    /// Waits in real time for a monitor, and continues the step as if the monitor had been free.
    void resumeWhenUnblocked() {
        isSuspended = true;
        while (held == null) {
            LockSupport.parkNanos(50_000);
            VirtualThreads.unblockIfDue(virtual);
        }
        var continuation = held;
        held = null;
        isSuspended = false;
        continuation.run();
    }

    String stack() {
        var text = new StringBuilder("%s \"%s\"%n".formatted(process.host(), visible.getName()));
        for (var frame : virtual.getStackTrace()) {
            text.append("    at ").append(frame).append('\n');
        }
        return text.toString();
    }

    void abandon() {
        executor.set(_ -> {});
        VirtualThreads.abandon(virtual);
    }
}
