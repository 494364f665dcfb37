package dev.mainstay.simulator.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The threads that wait for a socket or a selector.
final class Waiters {

    private final List<SimulatedThread> threads = new ArrayList<>();

    /// The waiters of the selector at which the socket is registered.
    @Nullable Waiters selector;

    /// Returns false after `millis` on the caller's clock, where 0 means no limit.
    boolean await(BooleanSupplier condition, long millis) {
        var thread = SimulatedThread.current();
        threads.add(thread);
        long nanos = thread.process.host().trueNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        boolean isMet = thread.await(condition, millis == 0 ? SimulatedThread.FOR_EVER : nanos);
        threads.remove(thread);
        return isMet;
    }

    void wake() {
        threads.forEach(SimulatedThread::wake);
        if (selector != null) {
            selector.wake();
        }
    }
}
