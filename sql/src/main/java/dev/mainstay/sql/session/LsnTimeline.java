package dev.mainstay.sql.session;

import java.util.ArrayList;
import java.util.List;

/// How far the log has been at which time. One thread.
final class LsnTimeline {

    private static final int KEPT = 4_096;

    private record Sample(long nanos, long lsn) {}

    /// Oldest first; of those with the same position the last.
    private final List<Sample> samples = new ArrayList<>();

    void add(long nanos, long lsn) {
        if (!samples.isEmpty() && samples.getLast().lsn == lsn) {
            samples.removeLast();
        }
        samples.add(new Sample(nanos, lsn));
        if (samples.size() > KEPT) {
            // The older they get, the fewer they are.
            for (int i = KEPT / 2; i > 0; i -= 2) {
                samples.remove(i);
            }
        }
    }

    /// From which age on a state certainly has more than `bytes` behind it; [Long#MAX_VALUE] if
    /// none is known to have.
    long ageNanos(long bytes, long nowNanos) {
        for (var sample : samples.reversed()) {
            if (samples.getLast().lsn - sample.lsn > bytes) {
                return nowNanos - sample.nanos;
            }
        }
        return Long.MAX_VALUE;
    }
}
