package dev.mainstay.sql.error;

import dev.mainstay.support.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/// Lets a session make a call that knows nothing of cancel requests. The call runs on another
/// thread, while the session is in a [ClusterWait]. The call must have a time limit of its own.
public final class BlockingCalls {

    /// A call that only reads.
    public interface Question<T> {
        T ask() throws InterruptedException;
    }

    /// A call that changes the cluster.
    public interface Change<T, E extends Exception> {
        T make() throws E, InterruptedException;
    }

    private BlockingCalls() {}

    /// Asks other members. The call is interrupted if the statement ends first.
    public static <T> T ask(Question<T> question) {
        var task = new FutureTask<>(question::ask);
        try {
            await(WaitEvent.MEMBER_REPLY, task);
            return result(task, IllegalStateException::new);
        } finally {
            task.cancel(true);
        }
    }

    /// Makes a change. The change goes on if the statement ends first, so that it is never left
    /// half made.
    ///
    /// @param failure the checked exception of the change
    public static <T, E extends Exception> T change(Class<E> failure, Change<T, E> change)
            throws E {
        var task = new FutureTask<>(change::make);
        try {
            await(WaitEvent.CLUSTER_CHANGE, task);
        } catch (SqlException e) {
            throw e.withDetail("The change has been requested, and may still take effect.");
        }
        return result(task, failure::cast);
    }

    private static void await(WaitEvent event, FutureTask<?> task) {
        var run = CompletableFuture.runAsync(task, Threads.virtual("sql-call"));
        var _ = ClusterWait.withoutDeadline(event).untilDone(run);
    }

    private static <T, E extends Exception> T result(
            FutureTask<T> task, Function<Throwable, E> checked) throws E {
        if (task.state() == Future.State.SUCCESS) {
            return task.resultNow();
        }
        switch (task.exceptionNow()) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case InterruptedException _ -> throw StatementErrors.terminated();
            case Throwable e -> throw checked.apply(e);
        }
    }
}
