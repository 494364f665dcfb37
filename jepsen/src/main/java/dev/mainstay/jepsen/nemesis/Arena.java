package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A disposable cluster with the controls for injecting faults. One thread injects the faults.
///
/// Nodes are numbered from 0. Closing the arena heals every fault, ends every process that it
/// started, and removes its files. The JVM's exit does the same, and the next start cleans up after
/// a crash.
public interface Arena extends AutoCloseable {

    /// Returns the number of node slots. A node may be down, or replaced by a new member in the
    /// same slot.
    int size();

    /// Returns the number of voters, which have the first slots. The other nodes are cascading
    /// replicas, and count for no majority.
    default int voters() {
        return size();
    }

    /// Returns the node that a cascading replica was told to follow. The replicas form a chain
    /// behind the last voter.
    default int upstream(int replica) {
        return replica - 1;
    }

    /// Returns the node's client address as `host:port`. Client connections are never cut, delayed
    /// or made lossy.
    String endpoint(int node);

    /// Returns the node that claims to be the leader in the highest term, if exactly one does.
    Optional<Integer> leader();

    boolean isRunning(int node);

    /// Returns true if the suite owns the nodes' processes, and so may start, stop and signal them.
    default boolean hasProcesses() {
        return true;
    }

    NodeProcess process(int node);

    /// Kills the node with SIGKILL.
    void kill(int node) throws IOException;

    /// Starts a node that is down, on its own directory. Returns when its process runs.
    void start(int node) throws IOException;

    /// Sends SIGTERM, and waits until the process has exited.
    void stop(int node) throws IOException;

    /// Waits until every running node serves a strict read. Returns the nodes that did not do so in
    /// time.
    List<Integer> awaitServing(java.time.Duration atMost) throws InterruptedException;

    /// Removes the member in this slot and its data, and starts a new, empty member in the slot.
    void replace(int node) throws IOException;

    /// Requests a leadership transfer to `node`. Returns true if it was granted.
    boolean transfer(int node) throws IOException;

    /// Returns the node's log file, which is saved with the run and searched for evidence. The
    /// files that arm crash points lie beside it.
    Path journal(int node);

    /// Returns the node's data directory.
    Path directory(int node);

    /// Returns the controls for the links between nodes; empty if this arena has none.
    Optional<Links> links();

    /// Returns the controls for disk faults; empty if this arena has none.
    Optional<Disks> disks();

    /// Returns the controls for wall clocks; empty if this arena has none.
    Optional<Clocks> clocks();

    /// Returns the folder of the cluster's archive; empty if the cluster does not archive.
    default Optional<ArchiveFolder> archive() {
        return Optional.empty();
    }

    @Override
    void close() throws IOException;
}
