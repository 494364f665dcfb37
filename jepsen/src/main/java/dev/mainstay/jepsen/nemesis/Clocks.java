package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.time.Duration;

/// The nodes' clocks. Faults move only the wall clocks; a monotonic clock keeps its rate.
public interface Clocks {

    /// Offsets the node's wall clock forward or back. An offset of zero heals the fault.
    void shift(int node, Duration offset) throws IOException;

    /// Makes the node's wall clock run fast, or slow if the rate is negative. A rate of zero heals
    /// the fault and discards the accumulated drift.
    void drift(int node, int partsPerMillion) throws IOException;

    /// Returns the wall clock that the node's process sees, minus the suite's. This is the evidence
    /// for a clock fault.
    Duration offset(int node) throws IOException;

    /// Returns by how many percent true time runs faster than the slowest monotonic clock. No
    /// monotonic clock runs faster than true time.
    int slownessPercent();
}
