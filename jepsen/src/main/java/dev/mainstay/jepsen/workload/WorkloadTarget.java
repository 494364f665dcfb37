package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Database;
import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.history.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The cluster that a workload runs against, as its clients see it.
///
/// @param endpoints `host:port` of every node's gRPC address; node k is called `nk` in histories
/// @param voters how many of the first nodes vote. The others are cascading replicas, which serve
///   SQL and the SDK, but refuse most of etcd's API, as etcd's learners do
/// @param database uses any node, finds the leader, and retries
/// @param pinned for each endpoint, a database that uses only that node
/// @param recorder records the history
/// @param seed the seed of all random choices
/// @param prefix the prefix of every key, so that several runs can share a cluster
/// @param callTimeout the time limit of a whole call
/// @param length how long the workers are planned to run
/// @param archive the folder to which the cluster may archive
/// @param clockSlownessPercent how much faster true time runs than the slowest monotonic clock
public record WorkloadTarget(
        List<String> endpoints,
        int voters,
        Database database,
        List<Database> pinned,
        Recorder recorder,
        long seed,
        String prefix,
        Duration callTimeout,
        Duration length,
        Optional<ArchiveFolder> archive,
        int clockSlownessPercent) {

    public WorkloadTarget {
        endpoints = List.copyOf(endpoints);
        pinned = List.copyOf(pinned);
    }

    public int nodes() {
        return endpoints.size();
    }

    /// Returns the longest true time that a node may measure as `millis`, rounded up. A history has
    /// true times.
    long trueMillis(long millis) {
        return Math.ceilDiv(millis * (100 + clockSlownessPercent), 100);
    }

    /// Converts a staleness that a node has claimed, and has rounded down to whole milliseconds, to
    /// true time. A negative value means no claim.
    long trueStaleness(long millis) {
        return millis < 0 ? millis : trueMillis(millis + 1) - 1;
    }

    /// Returns the node's SQL address.
    String sqlAddress(int node) {
        return NodeSql.address(endpoints.get(node));
    }

    public static String nodeName(int node) {
        return "n" + node;
    }
}
