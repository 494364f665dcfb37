package dev.mainstay.support;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The threads of one node, which [#close] joins before the node closes its store. Thread-safe.
///
/// Ownership is inherited: what a thread starts through [Threads] belongs to that thread's owner,
/// also if a library has made the thread.
///
/// An owner that stops still starts threads, because work that ends may need them to clean up. It
/// interrupts them with the others. Waits that ignore interrupts and long loops call [#check].
public final class ThreadOwner implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ThreadOwner.class.getName());

    /// Owns the threads outside a node, and is never closed.
    private static final ThreadOwner NOBODY = new ThreadOwner();

    private static final InheritableThreadLocal<@Nullable ThreadOwner> OF_THREAD =
            new InheritableThreadLocal<>();

    /// Time is counted in rounds, so that a pause of the process does not count.
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int ROUNDS_MAX = 3_000;
    private static final int ABSENT_ROUNDS_MAX = 100;

    private enum State {
        RUNNING,
        /// The node closes its parts, which may refuse work.
        STOPPING,
        /// All threads are interrupted.
        JOINING,
        /// No task begins any more.
        CLOSED
    }

    /// Guarded by `this`, as are the next two fields.
    private final Set<Thread> running = new LinkedHashSet<>();

    private final List<ExecutorService> pools = new ArrayList<>();

    /// How many tasks are missing from `running`: they have yet to begin, or are in
    /// [BoundedCall#mayHang].
    private int absent;

    /// Volatile: written by the thread that stops the node.
    private volatile State state = State.RUNNING;

    /// Ends a thread whose node stops. It is an error, so that no loop takes it for a reason to try
    /// again.
    public static final class Stopped extends Error {
        private static final long serialVersionUID = 1;
    }

    /// The time in which a thread works for an owner.
    public interface Binding extends AutoCloseable {
        @Override
        void close();
    }

    /// Returns the calling thread's owner. A library's thread that outlives its node has `NOBODY`.
    public static ThreadOwner current() {
        var owner = OF_THREAD.get();
        return owner == null || owner.state == State.CLOSED ? NOBODY : owner;
    }

    /// Throws [Stopped] if the calling thread's node is waiting for it to end.
    public static void check() {
        if (Thread.currentThread().isInterrupted() && current().state == State.JOINING) {
            throw new Stopped();
        }
    }

    /// Like [CompletableFuture#join], for a future that a node that stops may never complete.
    public static <T> T await(CompletableFuture<T> future) {
        var waiter = Thread.currentThread();
        var _ = future.whenComplete((_, _) -> LockSupport.unpark(waiter));
        var never = Deadline.in(ChronoUnit.FOREVER.getDuration());
        var _ = never.awaitUninterruptibly(Duration.ofMinutes(1), future::isDone);
        return future.join();
    }

    /// Makes this object the owner of what the calling thread starts.
    public Binding bind() {
        var before = OF_THREAD.get();
        OF_THREAD.set(this);
        return () -> OF_THREAD.set(before);
    }

    /// Returns a task to be run once, whose thread belongs to this owner meanwhile. Once this owner
    /// is closed, the task does nothing.
    public synchronized Runnable own(Threads.Task task) {
        absent++;
        return () -> run(task);
    }

    private void run(Threads.Task task) {
        try (var _ = bind()) {
            if (enter()) {
                task.run();
            }
        } catch (InterruptedException | Stopped _) {
            // The task has ended as it should.
        } catch (RuntimeException e) {
            boolean isRefusal =
                    e instanceof RejectedExecutionException || e instanceof IllegalStateException;
            if (state == State.RUNNING || (state == State.STOPPING && !isRefusal)) {
                throw e;
            }
            LOG.log(Level.INFO, "{0} ends with its node: {1}", Thread.currentThread().getName(), e);
        } finally {
            var _ = leave();
        }
    }

    private synchronized boolean enter() {
        assert absent > 0 : absent;
        absent--;
        return state != State.CLOSED && running.add(Thread.currentThread());
    }

    private synchronized boolean leave() {
        return running.remove(Thread.currentThread());
    }

    /// Stops waiting for the calling thread. Returns false if this owner was not waiting for it.
    synchronized boolean beginHanging() {
        boolean wasRunning = leave();
        absent += wasRunning ? 1 : 0;
        return wasRunning;
    }

    synchronized void endHanging() {
        if (!enter() || state == State.JOINING) {
            throw new Stopped();
        }
    }

    synchronized <T extends ExecutorService> T add(T pool) {
        pools.removeIf(ExecutorService::isTerminated);
        pools.add(pool);
        return pool;
    }

    public synchronized void markStopping() {
        state = state == State.RUNNING ? State.STOPPING : state;
    }

    public boolean isStopping() {
        return state != State.RUNNING;
    }

    /// Shuts the pools down, and interrupts the threads until all have ended. Waits a second for
    /// tasks that have yet to begin or may hang.
    ///
    /// @throws IllegalStateException with the threads' names, if some remain after 30 seconds
    public void join() {
        awaitEnd(State.JOINING);
    }

    /// Like [#join], but without that second, and then lets no task begin.
    @Override
    public void close() {
        awaitEnd(State.CLOSED);
    }

    private void awaitEnd(State next) {
        boolean wasInterrupted = false;
        for (int round = 0; !tryEnd(next, round); round++) {
            LockSupport.parkNanos(ROUND_NANOS);
            wasInterrupted |= Thread.interrupted();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean tryEnd(State next, int round) {
        assert !running.contains(Thread.currentThread()) : Thread.currentThread() + " joins itself";
        if (state == State.CLOSED) {
            return true;
        }
        state = State.JOINING;
        pools.forEach(ExecutorService::shutdownNow);
        running.forEach(Thread::interrupt);
        if (running.isEmpty()
                && (absent == 0 || round >= ABSENT_ROUNDS_MAX || next == State.CLOSED)) {
            state = next;
            return true;
        }
        if (round == ROUNDS_MAX) {
            var left = running.stream().map(t -> t.getName() + " at " + List.of(t.getStackTrace()));
            throw new IllegalStateException("these threads do not end: " + left.toList());
        }
        return false;
    }
}
