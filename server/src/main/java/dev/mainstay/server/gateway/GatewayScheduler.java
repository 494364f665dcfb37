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

/// What a gateway does by itself: again and again, or later. Any thread.
///
/// A timer that throws would never run again, so whatever fails here ends the process.
final class GatewayScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayScheduler.class);

    private final GroupGateway.Threads threads;
    private final Consumer<String> fatal;

    /// Guarded by itself, as `hasBegun`: what came before [#begin].
    private final List<Runnable> early = new ArrayList<>();

    private boolean hasBegun;

    private volatile boolean isStopping; // volatile: set by the stopping thread, read by timers

    GatewayScheduler(GroupGateway.Threads threads, Consumer<String> fatal) {
        this.threads = threads;
        this.fatal = fatal;
    }

    /// Runs on the timer, but not before [#begin]: everything that it touches is there then.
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

    /// Runs on the timer while `goesOn`, from each time that it is woken.
    IdleAwareTimer pulse(long millis, Runnable run, BooleanSupplier goesOn) {
        var guarded = guarded(run);
        return new IdleAwareTimer(
                threads.timer(),
                millis,
                () -> {
                    guarded.run();
                    return !isStopping && goesOn.getAsBoolean();
                });
    }

    /// On a storage thread; not this time if too many reads wait for one.
    void whenFree(Runnable run) {
        try {
            threads.storage().execute(guarded(run));
        } catch (RejectedExecutionException e) {
            LOG.debug("all storage threads are taken", e);
        }
    }

    /// The same, unless the gateway has been stopped.
    Runnable guarded(Runnable run) {
        return () -> {
            try {
                if (!isStopping) {
                    run.run();
                }
            } catch (RuntimeException | AssertionError e) {
                LOG.error("a periodic task failed", e);
                if (!isStopping) {
                    fatal.accept("a periodic task failed: " + e);
                }
            }
        };
    }

    /// Nothing runs any more.
    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }
}
