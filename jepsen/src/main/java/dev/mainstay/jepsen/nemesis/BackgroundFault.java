package dev.mainstay.jepsen.nemesis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs the ongoing part of a fault on its own virtual thread, while the schedule waits.
///
/// @param <T> its result
final class BackgroundFault<T> {

    private final Stop stop;
    private final FutureTask<T> task;

    private BackgroundFault(Stop stop, FutureTask<T> task) {
        this.stop = stop;
        this.task = task;
    }

    interface Work<T> {
        T run(Stop stop) throws IOException, InterruptedException;
    }

    /// The signal that asks the work to stop.
    static final class Stop {

        private final CountDownLatch asked = new CountDownLatch(1);

        boolean isAsked() {
            return asked.getCount() == 0;
        }

        /// Sleeps for this long, or until asked to stop.
        void await(long millis) throws InterruptedException {
            var _ = asked.await(millis, TimeUnit.MILLISECONDS);
        }
    }

    static <T> BackgroundFault<T> start(Work<T> work) {
        var stop = new Stop();
        Callable<T> call = () -> work.run(stop);
        var task = new FutureTask<>(call);
        Thread.ofVirtual().name("fault").start(task);
        return new BackgroundFault<>(stop, task);
    }

    /// Asks the work to stop and waits for its result. A timeout cancels the work, but an interrupt
    /// does not, because only the work would restart a node that it has stopped.
    T end(Duration atMost) throws IOException {
        stop.asked.countDown();
        var deadline = Deadline.in(atMost);
        var isInterrupted = false;
        try {
            while (true) {
                try {
                    return task.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("not over after %d s".formatted(atMost.toSeconds()), e);
        } finally {
            task.cancel(true);
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
