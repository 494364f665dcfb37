package dev.mainstay.server.gateway;

import dev.mainstay.consensus.IdleAwareTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the gateway's periodic and deferred tasks. Any thread.
///
/// A periodic task that throws would never run again, so any failure here halts the process.
final class GatewayScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayScheduler.class);

    private final GroupGateway.Threads threads;
    private final Consumer<String> fatal;

    /// The tasks submitted before [#begin]. Guarded by itself, like `hasBegun`.
    private final List<Runnable> early = new ArrayList<>();

    private boolean hasBegun;

    private volatile boolean isStopping; // volatile: set by the stopping thread, read by timers

    GatewayScheduler(GroupGateway.Threads threads, Consumer<String> fatal) {
        this.threads = threads;
        this.fatal = fatal;
    }

    /// Runs a task on the timer, but not before [#begin], when the gateway is fully wired.
    void later(Runnable run) {
        var guarded = guarded(run);
        synchronized (early) {
            if (!hasBegun) {
                early.add(guarded);
                return;
            }
        }
        if (!isStopping) {
            threads.timer().execute(guarded);
        }
    }

    void begin() {
        synchronized (early) {
            hasBegun = true;
            early.forEach(threads.timer()::execute);
            early.clear();
        }
    }

    void every(long millis, Runnable run) {
        var _ =
                threads.timer()
                        .scheduleWithFixedDelay(
                                guarded(run), millis, millis, TimeUnit.MILLISECONDS);
    }

    /// Returns a timer that, once woken, runs the task periodically while `continues` is true.
    IdleAwareTimer idleAwareTimer(long millis, Runnable run, BooleanSupplier continues) {
        var guarded = guarded(run);
        return new IdleAwareTimer(
                threads.timer(),
                millis,
                () -> {
                    guarded.run();
                    return !isStopping && continues.getAsBoolean();
                });
    }

    /// Runs a task on a storage thread, or skips it if their queue is full.
    void runOnStorageThread(Runnable run) {
        try {
            threads.storage().execute(guarded(run));
        } catch (RejectedExecutionException e) {
            LOG.debug("all storage threads are taken", e);
        }
    }

    /// Wraps a task so that it is skipped after [#stop], and its failure halts the process.
    Runnable guarded(Runnable run) {
        return () -> {
            try {
                if (!isStopping) {
                    run.run();
                }
            } catch (RuntimeException | Error e) {
                if (!isStopping) {
                    LOG.error("a periodic task failed", e);
                    fatal.accept("a periodic task failed: " + e);
                }
            }
        };
    }

    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }
}
