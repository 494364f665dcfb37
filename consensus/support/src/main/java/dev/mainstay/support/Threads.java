package dev.mainstay.support;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Makes every thread of a node. The threads are daemons, and belong to the [ThreadOwner] of the
/// thread that has called [#platform] or [#virtual]. As an executor, it starts a thread for each
/// task. Thread-safe.
public final class Threads implements ThreadFactory, Executor {

    private final ThreadOwner owner = ThreadOwner.current();
    private final ThreadFactory threads;

    /// The work of a thread, which an interrupt may end.
    public interface Task {
        void run() throws InterruptedException;
    }

    private Threads(Thread.Builder builder) {
        threads = builder.factory();
    }

    public static Threads platform(String name) {
        return new Threads(Thread.ofPlatform().daemon().name(name));
    }

    public static Threads virtual(String name) {
        return new Threads(Thread.ofVirtual().name(name));
    }

    public Thread unstarted(Task task) {
        return threads.newThread(owner.own(task));
    }

    public Thread start(Task task) {
        var thread = unstarted(task);
        thread.start();
        return thread;
    }

    @Override
    public Thread newThread(Runnable task) {
        return unstarted(task::run);
    }

    @Override
    public void execute(Runnable task) {
        newThread(task).start();
    }

    /// Returns an executor for a caller that waits for its tasks by closing it.
    public ExecutorService scope() {
        return Executors.newThreadPerTaskExecutor(this);
    }

    /// Returns a pool whose idle threads end. The owner shuts it down at the latest.
    public ThreadPoolExecutor pool(int size, BlockingQueue<Runnable> queue) {
        var pool = new ThreadPoolExecutor(size, size, 10, TimeUnit.SECONDS, queue, this);
        pool.allowCoreThreadTimeOut(true);
        return owner.add(pool);
    }

    /// Returns a timer with one thread. The owner shuts it down at the latest. The timer then drops
    /// new tasks as it drops queued ones, because no caller can know that it still runs.
    public ScheduledExecutorService timer() {
        var dropping = new ThreadPoolExecutor.DiscardPolicy();
        var timer = new ScheduledThreadPoolExecutor(1, this, dropping);
        timer.setRemoveOnCancelPolicy(true);
        return owner.add(timer);
    }
}
