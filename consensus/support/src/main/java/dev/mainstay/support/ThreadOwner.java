package dev.mainstay.support;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Starts all threads and pools of one node, and ends them in [#close]. So no thread meets the
/// closed store, and none runs beside a node that is restarted within the process. Thread-safe.
///
/// The owner is [#current] while its node starts, and on each of its threads. A class that starts
/// threads keeps the owner in a field, because a library's thread may call the class, and such a
/// thread belongs to no node. Commands and unit tests get an owner that is never closed.
public final class ThreadOwner {

    private static final ScopedValue<ThreadOwner> CURRENT = ScopedValue.newInstance();
    private static final ThreadOwner OF_PROCESS = new ThreadOwner(_ -> {});
    private static final Duration POLL = Duration.ofMillis(5);

    /// An idle thread keeps the stack that it has used, so the threads of a burst end soon.
    private static final long IDLE_SECONDS = 10;

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();
    private final Map<ThreadFactory, Executor> sharedPools = new ConcurrentHashMap<>();
    private final Consumer<RuntimeException> onEndedByStop;

    /// Volatile: written by the thread that stops the node, as is the next field.
    private volatile boolean isStopping;

    private volatile boolean isClosed;

    /// @param onEndedByStop hears of a failure that the node's stop has caused, on the failed
    ///   thread
    public ThreadOwner(Consumer<RuntimeException> onEndedByStop) {
        this.onEndedByStop = onEndedByStop;
    }

    /// Returns the owner for which the calling thread works.
    public static ThreadOwner current() {
        return CURRENT.orElse(OF_PROCESS);
    }

    /// Makes this owner [#current] for the work that the result runs.
    public ScopedValue.Carrier asCurrent() {
        return ScopedValue.where(CURRENT, this);
    }

    /// Starts a platform thread.
    public Thread start(String name, Runnable work) {
        return launch(unstarted(name, work));
    }

    public Thread startVirtual(String name, Runnable work) {
        return launch(unstartedVirtual(name, work));
    }

    /// Runs work on a new platform thread. The result holds whatever the work or the start throws.
    public <T> CompletableFuture<T> call(String name, Callable<T> work) {
        var result = new CompletableFuture<T>();
        try {
            start(
                    name,
                    () -> {
                        try {
                            result.complete(work.call());
                        } catch (Exception | Error e) {
                            result.completeExceptionally(e);
                        }
                    });
        } catch (OutOfMemoryError | RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
        return result;
    }

    public Thread unstarted(String name, Runnable work) {
        return newThread(platform(name), work);
    }

    public Thread unstartedVirtual(String name, Runnable work) {
        return newThread(Thread.ofVirtual().name(name)::unstarted, work);
    }

    /// Returns an executor that starts a virtual thread for each task.
    public Executor virtual(String name) {
        return work -> startVirtual(name, work);
    }

    /// Like [#virtual], for a caller that waits for all of its tasks by closing the result.
    public ExecutorService newVirtualPool(String name) {
        return Executors.newThreadPerTaskExecutor(work -> unstartedVirtual(name, work));
    }

    /// Returns a scheduler with one thread.
    public ScheduledThreadPoolExecutor newTimer(String name) {
        return register(new ScheduledThreadPoolExecutor(1, work -> unstarted(name, work)));
    }

    /// Returns a pool of `size` threads, in which further tasks wait.
    public ThreadPoolExecutor newPool(String name, int size) {
        return newPool(name, size, new LinkedBlockingQueue<>());
    }

    public ThreadPoolExecutor newPool(String name, int size, BlockingQueue<Runnable> queue) {
        return newPool(platform(name), size, size, queue);
    }

    /// Returns a pool in which no task waits for a thread.
    public ExecutorService newCachedPool(String name) {
        return newCachedPool(platform(name));
    }

    /// Like [#newCachedPool], but all callers with the same factory get the same pool.
    public Executor sharedPool(ThreadFactory factory) {
        return sharedPools.computeIfAbsent(factory, this::newCachedPool);
    }

    private ExecutorService newCachedPool(ThreadFactory factory) {
        return newPool(factory, 0, Integer.MAX_VALUE, new SynchronousQueue<>());
    }

    private ThreadPoolExecutor newPool(
            ThreadFactory factory, int kept, int most, BlockingQueue<Runnable> queue) {
        return register(
                new ThreadPoolExecutor(
                        kept,
                        most,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        queue,
                        work -> newThread(factory, work)));
    }

    private static ThreadFactory platform(String name) {
        return Thread.ofPlatform().daemon().name(name).factory();
    }

    /// Returns an unstarted thread of the factory, which this owner ends.
    ///
    /// @throws RejectedExecutionException if the owner is closed
    public Thread newThread(ThreadFactory factory, Runnable work) {
        var thread = factory.newThread(() -> run(work));
        // Adding comes before the check, so either `close` sees the thread or the check fails.
        threads.add(thread);
        if (isClosed) {
            threads.remove(thread);
            throw new RejectedExecutionException("the node has stopped");
        }
        return thread;
    }

    private Thread launch(Thread thread) {
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            threads.remove(thread);
            throw e;
        }
        return thread;
    }

    private <P extends ExecutorService> P register(P pool) {
        pools.removeIf(ExecutorService::isTerminated);
        pools.add(pool);
        if (isClosed) {
            pool.shutdown();
        }
        return pool;
    }

    private void run(Runnable work) {
        try {
            asCurrent().run(work);
        } catch (RuntimeException e) {
            boolean metClosedPart =
                    e instanceof RejectedExecutionException || e instanceof IllegalStateException;
            // An interrupt can surface as any failure.
            if (!isClosed && !(isStopping && metClosedPart)) {
                throw e;
            }
            onEndedByStop.accept(e);
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /// Notes that the node begins to close its parts. A thread that meets a closed part now ends
    /// without ending the process.
    public void markStopping() {
        isStopping = true;
    }

    public boolean isStopping() {
        return isStopping;
    }

    /// Refuses new work, cancels the queued work, interrupts all threads, and waits for their end.
    ///
    /// An interrupt closes the file channel that its thread is using, so the caller must have
    /// closed the Raft log. The limit counts polls, so that a pause of this process does not use it
    /// up.
    ///
    /// @return the threads that have outlived the limit
    public List<Thread> close(Duration limit) {
        assert !threads.contains(Thread.currentThread())
                : Thread.currentThread().getName() + " would wait for itself";
        isStopping = true;
        isClosed = true;
        for (var pool : pools) {
            for (var queued : pool.shutdownNow()) {
                if (queued instanceof Future<?> awaited) {
                    awaited.cancel(false);
                }
            }
        }
        var running = running();
        for (long polls = limit.dividedBy(POLL); polls > 0 && !running.isEmpty(); polls--) {
            // Each poll interrupts again, because a thread's cleanup may begin another wait.
            running.forEach(Thread::interrupt);
            var _ = Deadline.in(POLL).park(POLL);
            running = running();
        }
        return running;
    }

    private List<Thread> running() {
        return threads.stream().filter(Thread::isAlive).toList();
    }
}
