package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.time.Duration;

/// Injects faults into the nodes' disks.
public interface Disks {

    /// Delays every fsync of the node. A delay of zero heals the fault.
    void slow(int node, Duration perSync) throws IOException;

    /// Delays every read of a block from the node's files. A delay of zero heals the fault.
    void slowReads(int node, Duration perRead) throws IOException;

    /// Makes writes that need space fail with "no space left". False heals the fault.
    void full(int node, boolean isFull) throws IOException;

    /// Makes every fsync of the node fail with an I/O error and discard the unsynced data, as the
    /// kernel does. False heals the fault.
    void failSyncs(int node, boolean isFailing) throws IOException;

    /// Simulates a power loss: kills the process and discards all unsynced data. The node stays
    /// down.
    void losePower(int node) throws IOException;

    /// Returns the counts of disk faults on this node so far.
    Traces traces(int node) throws IOException;

    /// Returns the total of slowed syncs, failed syncs, refused writes and power losses on this
    /// node.
    default long hindered(int node) throws IOException {
        var traces = traces(node);
        return traces.slowed() + traces.refused() + traces.failed() + traces.powerLosses();
    }

    /// The counts of disk faults on one node.
    ///
    /// @param slowed delayed syncs
    /// @param refused refused writes, and queries for free space that reported a full disk
    /// @param failed failed syncs
    /// @param lostFiles files that differed, after a power loss, from what the node had written
    record Traces(
            long slowed,
            long slowedReads,
            long refused,
            long failed,
            long powerLosses,
            long lostFiles) {}
}
