package dev.mainstay.server.condition;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/// Measures for how long this member has known of a commit that it has not applied. It compares no
/// clocks of two machines. For one thread.
final class LagMeter {

    /// Further commits wait for a later sample, which understates only a lag of many minutes.
    private static final int SAMPLES_MAX = 4_096;

    private record Sample(long nanos, long committed) {}

    private final ArrayDeque<Sample> unapplied = new ArrayDeque<>();

    /// Records the indexes, and returns the lag in milliseconds.
    long update(long nanos, long committed, long applied) {
        boolean isNews = unapplied.isEmpty() || unapplied.getLast().committed < committed;
        if (isNews && unapplied.size() < SAMPLES_MAX) {
            unapplied.add(new Sample(nanos, committed));
        }
        while (!unapplied.isEmpty() && unapplied.getFirst().committed <= applied) {
            unapplied.removeFirst();
        }
        return unapplied.isEmpty()
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(nanos - unapplied.getFirst().nanos);
    }
}
