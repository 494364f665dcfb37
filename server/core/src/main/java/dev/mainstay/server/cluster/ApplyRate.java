package dev.mainstay.server.cluster;

import dev.mainstay.sql.service.Cluster.Rate;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Measures how many bytes a second this node applies. Any thread.
final class ApplyRate {

    private static final long SECOND_NANOS = 1_000_000_000;

    /// Shorter intervals would measure single commits.
    private static final long STEP_NANOS = SECOND_NANOS * 9 / 10;

    private static final int STEPS = 10;

    private record Sample(long nanos, long lsn) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Object state;
    private long peak;

    /// @param store the store that is at `lsn`; a new one resets the samples, because a checkpoint
    ///   did not arrive through the log
    synchronized void add(long nanos, long lsn, Object store) {
        if (!store.equals(state)) {
            state = store;
            samples.clear();
        }
        var last = samples.peekLast();
        if (last != null && nanos - last.nanos < STEP_NANOS) {
            return;
        }
        samples.add(new Sample(nanos, lsn));
        if (last != null) {
            peak = Math.max(peak, rate(last, samples.getLast()));
        }
        if (samples.size() > STEPS + 1) {
            samples.remove();
        }
    }

    synchronized Rate rate() {
        return new Rate(samples.size() < 2 ? 0 : rate(samples.getFirst(), samples.getLast()), peak);
    }

    private static long rate(Sample from, Sample to) {
        return Math.round((double) (to.lsn - from.lsn) * SECOND_NANOS / (to.nanos - from.nanos));
    }
}
