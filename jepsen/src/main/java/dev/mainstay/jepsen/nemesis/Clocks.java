package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.time.Duration;

/// The nodes' wall clocks. Monotonic clocks are left alone.
public interface Clocks {

    /// Offsets the node's wall clock forward or back. An offset of zero heals the fault.
    void shift(int node, Duration offset) throws IOException;

    /// Makes the node's wall clock run fast, or slow if the rate is negative. A rate of zero heals
    /// the fault and discards the accumulated drift.
    void drift(int node, int partsPerMillion) throws IOException;

    /// Returns the wall clock that the node's process sees, minus the suite's. This is the evidence
    /// for a clock fault.
    Duration offset(int node) throws IOException;
}
