package dev.mainstay.client;

import dev.mainstay.client.internal.Threads;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Delivers a watch's batches to one subscriber, according to its demand.
///
/// `run` has its own thread, which delivers everything after `onSubscribe`. Any thread may call
/// `request` and `cancel`.
final class WatchPump implements Flow.Subscription, Runnable {

    private final Watch watch;
    private final Flow.Subscriber<? super WatchBatch> subscriber;

    /// The number of batches requested but not yet delivered. [Long#MAX_VALUE] means unbounded.
    private final AtomicLong demand = new AtomicLong();

    // Set by the subscriber's threads, read by ours.
    private volatile boolean isCancelled;
    private volatile boolean isIllegal;

    WatchPump(Watch watch, Flow.Subscriber<? super WatchBatch> subscriber) {
        this.watch = watch;
        this.subscriber = subscriber;
    }

    void start(boolean isFirst) {
        subscriber.onSubscribe(this);
        if (isFirst) {
            Threads.start("mainstay-watch", this);
        } else {
            subscriber.onError(new IllegalStateException("a watch has one subscriber"));
        }
    }

    @Override
    public void request(long n) {
        if (n <= 0) {
            isIllegal = true;
            watch.close();
        } else {
            var unused = demand.accumulateAndGet(n, WatchPump::sum);
            watch.wake();
        }
    }

    private static long sum(long asked, long more) {
        return more > Long.MAX_VALUE - asked ? Long.MAX_VALUE : asked + more;
    }

    @Override
    public void cancel() {
        isCancelled = true;
        watch.close();
    }

    @Override
    public void run() {
        try {
            for (var batch = take(); batch != null; batch = take()) {
                subscriber.onNext(batch);
            }
        } finally {
            // Also if the subscriber throws. Its exception goes to the thread's handler, not to
            // `onError`.
            watch.close();
        }
    }

    /// Returns the next batch, or null after signalling the end to the subscriber.
    private @Nullable WatchBatch take() {
        try {
            if (isCancelled) {
                return null;
            }
            // A subscriber without demand also learns that the watch has ended.
            var batch = watch.nextWhen(() -> demand.get() > 0);
            var unused = demand.updateAndGet(n -> n == Long.MAX_VALUE ? n : n - 1);
            return batch;
        } catch (MainstayException e) {
            subscriber.onError(e);
        } catch (IllegalStateException ignored) {
            closed();
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private void closed() {
        if (isIllegal) {
            subscriber.onError(new IllegalArgumentException("request of less than one"));
        } else if (!isCancelled) {
            subscriber.onComplete();
        }
    }
}
