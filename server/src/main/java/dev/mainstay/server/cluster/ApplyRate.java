package dev.mainstay.server.cluster;

import dev.mainstay.sql.service.Cluster.Rate;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// How fast this node applies the log. Any thread.
final class ApplyRate {

    private static final long SECOND_NANOS = 1_000_000_000;

    /// Shorter times would show single commits.
    private static final long STEP_NANOS = SECOND_NANOS * 9 / 10;

    private static final int STEPS = 10;

    private record Sample(long nanos, long lsn) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private @Nullable Object state;
    private long peak;

    /// @param present what has got to `lsn`: a copy of the leader's state came by no log
    synchronized void add(long nanos, long lsn, Object present) {
        if (!present.equals(state)) {
            state = present;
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
