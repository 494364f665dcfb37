package dev.mainstay.bench.load;

import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// The result of one phase.
///
/// @param latencies in nanoseconds
/// @param wrong the unexpected responses and errors, by kind
/// @param ownCpu the generator's CPU time
/// @param serverCpu the CPU time of all nodes
record Measured(
        long calls,
        Duration time,
        Histogram latencies,
        Map<String, Long> wrong,
        Duration ownCpu,
        Duration serverCpu) {

    double perSecond() {
        return calls * 1e9 / time.toNanos();
    }

    double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /// Returns the generator's share of the whole machine's CPU time.
    double ownShare() {
        var cores = Runtime.getRuntime().availableProcessors();
        return (double) ownCpu.toNanos() / time.toNanos() / cores;
    }

    double serverMicrosPerCall() {
        return calls == 0 ? 0 : serverCpu.toNanos() / 1e3 / calls;
    }
}
