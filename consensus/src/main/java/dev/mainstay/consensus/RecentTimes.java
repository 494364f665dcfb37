package dev.mainstay.consensus;

import java.util.Arrays;
import java.util.Map;

/// Counts an operation and keeps its last 1,024 durations, for metrics. Thread-safe.
public final class RecentTimes {

    private static final int KEPT = 1_024;
    private static final double NANOS_PER_SECOND = 1e9;

    /// Guarded by itself, like `count`.
    private final long[] last = new long[KEPT];

    private long count;

    public void add(long nanos) {
        synchronized (last) {
            last[(int) (count++ % KEPT)] = nanos;
        }
    }

    /// Adds `name.count`, and `name.mean`, `name.p99` and `name.max` in seconds. Adds nothing
    /// before the first sample.
    public void collect(String name, Map<String, Double> into) {
        long all;
        long[] times;
        synchronized (last) {
            all = count;
            times = Arrays.copyOf(last, (int) Math.min(count, KEPT));
        }
        if (all == 0) {
            return;
        }
        Arrays.sort(times);
        into.put(name + ".count", (double) all);
        into.put(name + ".mean", Arrays.stream(times).sum() / NANOS_PER_SECOND / times.length);
        into.put(name + ".p99", times[(int) (times.length * 0.99)] / NANOS_PER_SECOND);
        into.put(name + ".max", times[times.length - 1] / NANOS_PER_SECOND);
    }
}
