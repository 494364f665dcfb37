package dev.mainstay.simulator.machine;

import static dev.mainstay.simulator.machine.Replaces.Scope.ALL_THREADS;
import static dev.mainstay.simulator.machine.Replaces.Scope.APPLICATION_CALLS;

import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Replaces the JDK's methods that start, find, wake and end threads and processes.
public final class Threads {

    private static final String THREAD = "java.lang.Thread";
    private static final String VIRTUAL = "java.lang.VirtualThread";
    private static final String RUNTIME = "java.lang.Runtime";
    private static final String LOCK_SUPPORT = "java.util.concurrent.locks.LockSupport";
    private static final String FUTURE = "java.util.concurrent.CompletableFuture";

    /// What the program gets for a virtual thread. An interrupt ends its waits for sockets.
    static final class InterruptibleThread extends Thread {
        InterruptibleThread(Runnable task, String name) {
            super(task, name);
        }
    }

    private Threads() {}

    private static Optional<SimulatedThread> find(@Nullable Thread visible) {
        return visible == null || !Scheduler.isSimulating()
                ? Optional.empty()
                : Optional.ofNullable(SimulatedProcess.current().threads.get(visible.threadId()));
    }

    @Replaces(value = THREAD, scope = APPLICATION_CALLS)
    public static Thread currentThread() {
        return Scheduler.isSimulating()
                ? SimulatedThread.current().visible
                : Thread.currentThread();
    }

    @Replaces(value = THREAD, scope = APPLICATION_CALLS)
    public static long threadId(Thread thread) {
        return Scheduler.isSimulating()
                ? find(thread).map(found -> found.number).orElse(0L)
                : thread.threadId();
    }

    @Replaces("java.lang.ThreadBuilders")
    public static Thread newVirtualThread(
            Executor scheduler, @Nullable String name, int flags, Runnable task) {
        return new InterruptibleThread(task, Objects.requireNonNullElse(name, "virtual"));
    }

    @Replaces(THREAD)
    public static void start(Thread thread) {
        if (thread instanceof ForkJoinWorkerThread) {
            throw new AssertionError(
                    "all simulated processes would share the thread " + thread.getName());
        }
        SimulatedProcess.current().start(thread);
    }

    @Replaces(THREAD)
    public static void start(Thread thread, Object container) {
        start(thread);
    }

    @Replaces(THREAD)
    public static void interrupt(Thread thread) {
        find(thread)
                .ifPresent(found -> {
                    found.virtual.interrupt();
                    found.wake();
                });
    }

    @Replaces(THREAD)
    public static boolean isInterrupted(Thread thread) {
        return find(thread).filter(found -> found.virtual.isInterrupted()).isPresent();
    }

    @Replaces(value = THREAD, scope = APPLICATION_CALLS)
    public static StackTraceElement[] getStackTrace(Thread thread) {
        return find(thread).map(found -> found.virtual).orElse(thread).getStackTrace();
    }

    @Replaces(THREAD)
    public static boolean alive(Thread thread) {
        return find(thread).isPresent();
    }

    @Replaces(THREAD)
    public static Thread.State threadState(Thread thread) {
        boolean hasEnded = SimulatedProcess.current().endedThreads.contains(thread.threadId());
        return find(thread)
                .map(found -> found.virtual.getState())
                .orElse(hasEnded ? Thread.State.TERMINATED : Thread.State.NEW);
    }

    @Replaces(THREAD)
    public static void join(Thread thread, long millis) throws InterruptedException {
        var found = find(thread);
        if (found.isPresent()) {
            var _ =
                    found.get()
                            .end
                            .await(millis == 0 ? Integer.MAX_VALUE : millis, TimeUnit.MILLISECONDS);
        }
    }

    @Replaces(THREAD)
    public static void setDefaultUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
        SimulatedProcess.current().uncaughtHandler = handler;
    }

    @Replaces(THREAD)
    public static Thread.UncaughtExceptionHandler getDefaultUncaughtExceptionHandler() {
        return SimulatedProcess.current().uncaughtHandler;
    }

    @Replaces(value = LOCK_SUPPORT, scope = APPLICATION_CALLS)
    public static void unpark(@Nullable Thread thread) {
        find(thread).ifPresent(found -> LockSupport.unpark(found.virtual));
    }

    @Replaces(value = LOCK_SUPPORT, scope = APPLICATION_CALLS)
    public static @Nullable Object getBlocker(Thread thread) {
        return find(thread).map(found -> LockSupport.getBlocker(found.virtual)).orElse(null);
    }

    /// Every timed wait of a virtual thread comes here, at the end of its step.
    @Replaces(value = VIRTUAL, scope = ALL_THREADS)
    public static Future<?> schedule(Object waiter, Runnable action, long delay, TimeUnit unit) {
        var host = SimulatedProcess.current().host();
        var task = new FutureTask<>(action, true);
        host.scheduler.after(host.trueNanos(unit.toNanos(delay)), task);
        return task;
    }

    /// The scheduler does this thread's work after each step.
    @Replaces(value = VIRTUAL, scope = ALL_THREADS)
    public static void unblockVirtualThreads() {}

    @Replaces(VIRTUAL)
    @SuppressWarnings("DoNotCallSuggester")
    public static void parkOnCarrierThread(Object thread, boolean isTimed, long nanos) {
        throw new AssertionError("a thread waits while it initializes a class");
    }

    @Replaces("java.util.concurrent.ForkJoinPool")
    public static void execute(ForkJoinPool pool, Runnable task) {
        new Thread(task, "common-pool").start();
    }

    @Replaces(FUTURE)
    public static void arrangeTimeout(CompletableFuture<?> future, long nanos, Object onTimeout) {
        var timer = startLater(nanos, (Runnable) onTimeout);
        var _ = future.whenComplete((_, _) -> timer.cancel(false));
    }

    @Replaces(FUTURE)
    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, Runnable::run);
    }

    @Replaces(FUTURE)
    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        return task -> {
            // As in the JDK, nobody hears of it if the executor refuses.
            var _ =
                    startLater(
                            unit.toNanos(delay),
                            new FutureTask<>(() -> executor.execute(task), true));
        };
    }

    private static Future<?> startLater(long nanos, Runnable task) {
        var process = SimulatedProcess.current();
        return schedule(
                process,
                () -> process.start(new Thread(task, "delayed")),
                nanos,
                TimeUnit.NANOSECONDS);
    }

    @Replaces(value = "java.lang.ref.Cleaner", scope = APPLICATION_CALLS)
    public static @Nullable Cleaner create() {
        return null;
    }

    /// The garbage collector must run no action of a simulated program.
    @Replaces(value = "java.lang.ref.Cleaner", scope = Replaces.Scope.ALL_CALLS)
    public static Cleaner.Cleanable register(
            @Nullable Cleaner cleaner, Object watched, Runnable action) {
        return new FutureTask<>(action, true)::run;
    }

    /// A thread that lacked direct memory would wait for the garbage collector in real time.
    @Replaces(value = "java.nio.ByteBuffer", scope = APPLICATION_CALLS)
    public static ByteBuffer allocateDirect(int bytes) {
        return bytes < 1 << 20 ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
    }

    @Replaces(value = RUNTIME, scope = APPLICATION_CALLS)
    public static void addShutdownHook(Runtime runtime, Thread hook) {
        SimulatedProcess.current().shutdownHooks.add(hook);
    }

    @Replaces(RUNTIME)
    public static void exit(Runtime runtime, int code) {
        halt(runtime, code);
    }

    @Replaces(RUNTIME)
    public static void halt(Runtime runtime, int code) {
        SimulatedProcess.current().end(code);
        SimulatedThread.current().sleep(SimulatedThread.FOR_EVER);
    }
}
