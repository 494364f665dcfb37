package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.ThreadOwner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Makes every thread that touches users' values or definitions. Thread-safe.
///
/// All of these threads have the same stack, so what one of them could store, any other can read.
/// An error that escapes from one ends that thread and not the node ([#isSurvivable]). Work outside
/// a session gets a session's memory checks from [Containment].
public final class SqlThreads {

    /// Holds the deepest value and definition that `Nesting` allows, below the deepest calls of
    /// functions. The first compiler's frames can be larger than the interpreter's, and grow with
    /// what it inlines, so half of the stack is a reserve. A thread takes memory only for the part
    /// that it has used.
    private static final long STACK_BYTES = 32 << 20;

    private static final String IDLE = "sql-idle";

    /// An idle thread keeps the stack that it has used, so the threads of a burst end soon.
    private static final long IDLE_SECONDS = 10;

    private static final ExecutorService POOL =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    work -> new SqlThread(IDLE, work));

    private SqlThreads() {}

    private static final class SqlThread extends Thread {
        SqlThread(String name, Runnable work) {
            super(null, work, name, STACK_BYTES, false);
            setDaemon(true);
        }
    }

    /// Returns a new daemon thread, for work that lasts.
    public static Thread unstarted(String name, Runnable work) {
        return new SqlThread(name, ThreadOwner.current().own(work::run));
    }

    /// Starts work on an idle thread, or on a new one. Throws 53200 if the system has no thread
    /// left.
    public static void execute(String name, Runnable work) {
        var owned = ThreadOwner.current().own(work::run);
        try {
            POOL.execute(() -> {
                Thread.currentThread().setName(name);
                owned.run();
                Thread.currentThread().setName(IDLE);
            });
        } catch (OutOfMemoryError e) {
            throw SqlException.of(e);
        }
    }

    /// Like [#execute], and returns a future that holds whatever the work throws.
    public static Future<?> submit(String name, Runnable work) {
        var task = new FutureTask<>(work, true);
        execute(name, task);
        return task;
    }

    /// Runs work in a [Containment] and waits for its result. It is for callers on other kinds of
    /// threads, such as the virtual threads of HTTP and gRPC.
    public static <T> T call(String name, Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> Containment.call(work), task -> execute(name, task))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /// Like [#call], for work without a result.
    public static void run(String name, Runnable work) {
        var _ =
                call(
                        name,
                        () -> {
                            work.run();
                            return work;
                        });
    }

    /// Returns whether the node can go on after a thread has died of this failure.
    public static boolean isSurvivable(Thread thread, Throwable failure) {
        return thread instanceof SqlThread && !(failure instanceof StorageFailure);
    }
}
