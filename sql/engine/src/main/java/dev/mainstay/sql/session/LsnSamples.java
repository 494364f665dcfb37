package dev.mainstay.sql.session;

import java.util.ArrayList;
import java.util.List;

/// Samples of the LSN over time, used to turn `ha.snapshot_space_limit` into an age. Not
/// thread-safe.
final class LsnSamples {

    private static final int KEPT = 4_096;

    private record Sample(long nanos, long lsn) {}

    /// Oldest first. Of consecutive samples with the same LSN only the last is kept.
    private final List<Sample> samples = new ArrayList<>();

    void add(long nanos, long lsn) {
        if (!samples.isEmpty() && samples.getLast().lsn == lsn) {
            samples.removeLast();
        }
        samples.add(new Sample(nanos, lsn));
        if (samples.size() > KEPT) {
            // Thins out the older half.
            for (int i = KEPT / 2; i > 0; i -= 2) {
                samples.remove(i);
            }
        }
    }

    /// Returns the age from which a snapshot is certainly more than `bytes` behind, or
    /// [Long#MAX_VALUE] if no such age is known.
    long ageNanos(long bytes, long nowNanos) {
        for (var sample : samples.reversed()) {
            if (samples.getLast().lsn - sample.lsn > bytes) {
                return nowNanos - sample.nanos;
            }
        }
        return Long.MAX_VALUE;
    }
}
