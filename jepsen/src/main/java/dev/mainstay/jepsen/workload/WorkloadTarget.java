package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Database;
import dev.mainstay.jepsen.history.Recorder;
import java.time.Duration;
import java.util.List;

/// The cluster that a workload runs against, as its clients see it.
///
/// @param endpoints `host:port` of every node's gRPC address; node k is called `nk` in histories
/// @param database uses any node, finds the leader, and retries
/// @param pinned for each endpoint, a database that uses only that node
/// @param recorder records the history
/// @param seed the seed of all random choices
/// @param prefix the prefix of every key, so that several runs can share a cluster
/// @param callTimeout the time limit of a whole call
public record WorkloadTarget(
        List<String> endpoints,
        Database database,
        List<Database> pinned,
        Recorder recorder,
        long seed,
        String prefix,
        Duration callTimeout) {

    public WorkloadTarget {
        endpoints = List.copyOf(endpoints);
        pinned = List.copyOf(pinned);
    }

    public int nodes() {
        return endpoints.size();
    }

    /// Returns the node's SQL address, assuming the default layout: one port below its gRPC port.
    String sqlAddress(int node) {
        var address = endpoints.get(node);
        var colon = address.lastIndexOf(':');
        return address.substring(0, colon + 1)
                + (Integer.parseInt(address, colon + 1, address.length(), 10) - 1);
    }

    public static String nodeName(int node) {
        return "n" + node;
    }
}
