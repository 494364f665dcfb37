package dev.mainstay.simulator.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs all threads of one simulation on the calling thread, one step at a time, in simulated time.
///
/// A step lasts until its thread blocks or is preempted. A thread that wakes first waits for a core
/// of its host and pays for the step there, and then the step happens in one instant. A short
/// random delay is added, so the seed decides the order of threads. The JVM calls this class while
/// it starts, so it must have no static initializer.
public final class Scheduler {

    /// A step that reads the clock this often is waiting for it, so each further read takes time.
    private static final int FREE_CLOCK_READS = 50_000;

    private static final int PLACES_PER_PREEMPTION = 128;

    /// The thread whose step runs; null between two steps.
    static @Nullable SimulatedThread running;

    final Network network = new Network(this);
    final SplittableRandom random;
    private final long seed;
    private final long wakeNanosMax;
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private final List<SimulatedThread> monitorWaiters = new ArrayList<>();
    private long now;
    private long added;
    private long steps;
    private long digest;
    private int clockReads;
    private int draws;

    private record Task(long due, long order, Runnable action) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return due == other.due
                    ? Long.compare(order, other.order)
                    : Long.compare(due, other.due);
        }
    }

    /// @param wakeDelay the longest usual time from a thread's wake-up to its step
    public Scheduler(long seed, Duration wakeDelay) {
        this.seed = seed;
        random = new SplittableRandom(seed);
        wakeNanosMax = wakeDelay.toNanos();
    }

    /// Returns whether the calling thread is a simulated one.
    public static boolean isSimulating() {
        var thread = running;
        return thread != null && thread.virtual.equals(Thread.currentThread());
    }

    /// Describes the thread whose step runs, for a real thread that watches the simulation.
    public static String runningStack() {
        var thread = running;
        return thread == null ? "" : thread.stack();
    }

    /// Sometimes ends the calling thread's step, as if it had lost the processor. The protocols'
    /// rewritten classes call this before they touch what other threads share.
    ///
    /// The choice depends only on the step and the place. A count of places would include those
    /// that a class's initializer passes, in only one of a JVM's simulations.
    public static void mayPreempt(int place) {
        if (isSimulating()) {
            long choice = SimulatedProcess.current().host().scheduler.hash(place);
            if (choice % PLACES_PER_PREEMPTION == 0) {
                // Some pauses are long enough for a whole commit of another thread.
                SimulatedThread.current()
                        .tryPause(choice / PLACES_PER_PREEMPTION % 64 == 0 ? 10_000_000 : 0);
            }
        }
    }

    /// Returns the processor time of the calling thread's steps.
    public static long threadNanos() {
        return SimulatedThread.current().computedNanos;
    }

    public Network network() {
        return network;
    }

    /// Returns the true time since the simulation began, in nanoseconds.
    public long now() {
        return now;
    }

    public long steps() {
        return steps;
    }

    /// Returns a hash of which thread has run at which time.
    public long digest() {
        return digest;
    }

    /// Runs until `isDone` says so, or until nothing is left to run.
    public void runUntil(BooleanSupplier isDone) {
        while (!isDone.getAsBoolean() && !tasks.isEmpty()) {
            var task = tasks.remove();
            now = Math.max(now, task.due);
            task.action.run();
        }
    }

    /// Schedules an action, which runs between two steps and must not block.
    void after(long nanos, Runnable action) {
        tasks.add(new Task(now + Math.min(nanos, Long.MAX_VALUE / 2), added++, action));
    }

    /// Schedules a step. One step in a hundred is much later, as if its thread had lost the
    /// processor.
    void submit(SimulatedThread thread, Runnable continuation) {
        long most = random.nextInt(100) == 0 ? 30 * wakeNanosMax : wakeNanosMax;
        long computing = thread.process.host().queueStep();
        after(computing + 1 + random.nextLong(most), () -> step(thread, continuation));
    }

    private void step(SimulatedThread thread, Runnable continuation) {
        var process = thread.process;
        if (process.isPaused()) {
            process.deferred.add(() -> submit(thread, continuation));
        } else if (process.isAlive()) {
            steps++;
            thread.computedNanos += process.host().stepNanos;
            digest = (digest * 31 + now) * 31 + thread.number;
            clockReads = 0;
            draws = 0;
            running = thread;
            continuation.run();
            while (VirtualThreads.waitsForJvmThread(thread.virtual)) {
                thread.resumeWhenUnblocked();
            }
            running = null;
            if (!process.isAlive()) {
                thread.abandon();
            } else if (VirtualThreads.waitsForMonitor(thread.virtual)
                    && !monitorWaiters.contains(thread)) {
                monitorWaiters.add(thread);
            }
            wakeMonitorWaiters();
        }
    }

    private void wakeMonitorWaiters() {
        for (int i = monitorWaiters.size() - 1; i >= 0; i--) {
            var waiter = monitorWaiters.get(i);
            VirtualThreads.unblockIfDue(waiter.virtual);
            if (!waiter.process.isAlive() || !VirtualThreads.waitsForMonitor(waiter.virtual)) {
                monitorWaiters.remove(i);
            }
        }
    }

    long readClock() {
        if (++clockReads > FREE_CLOCK_READS) {
            now += 100;
        }
        return now;
    }

    /// Returns a random number for the running step. It depends on no other step's draws, so a
    /// library that draws only once in a JVM disturbs little.
    long draw() {
        return hash(draws++);
    }

    private long hash(int number) {
        return new SplittableRandom(seed * 0x2545_F491_4F6C_DD1DL + (steps << 32) + number)
                .nextLong();
    }
}
