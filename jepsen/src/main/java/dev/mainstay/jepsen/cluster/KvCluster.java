package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A cluster of local processes that speak etcd's API, whose nodes can be killed and restarted.
///
/// Nodes are numbered from 0, as in their names. Use it from one thread at a time. Closing it ends
/// every process and removes every file.
public interface KvCluster extends AutoCloseable {

    Duration ELECTION = Duration.ofSeconds(30);

    /// Returns `etcd` or `mainstay`.
    String product();

    int size();

    /// Returns the node's gRPC address as `host:port`.
    String endpoint(int node);

    Path directory(int node);

    /// Returns the process of a running node.
    NodeProcess process(int node);

    /// Kills the node with SIGKILL.
    void kill(int node) throws IOException;

    /// Starts a killed node again, on its own directory.
    void restart(int node) throws IOException;

    @Override
    void close() throws IOException;

    default void pause(int node) throws IOException {
        process(node).pause();
    }

    default void resume(int node) throws IOException {
        process(node).resume();
    }

    default List<String> endpoints() {
        var all = new ArrayList<String>();
        for (var node = 0; node < size(); node++) {
            all.add(endpoint(node));
        }
        return List.copyOf(all);
    }

    /// Returns the node that claims to be the leader in the highest term, if any does.
    default Optional<Integer> leader() {
        var standings = new ArrayList<Optional<NodeStatus>>();
        for (var endpoint : endpoints()) {
            standings.add(NodeStatus.of(endpoint));
        }
        var best = Optional.<Integer>empty();
        var term = 0L;
        for (var node = 0; node < size(); node++) {
            var standing = standings.get(node);
            if (standing.isPresent() && standing.get().leads() && standing.get().term() > term) {
                best = Optional.of(node);
                term = standing.get().term();
            }
        }
        return best;
    }

    /// Waits, with a time limit, for a leader and returns it.
    default int awaitLeader() {
        var found = new ArrayList<Integer>();
        Await.until(
                product() + " has a leader",
                ELECTION,
                () -> leader().map(found::add).orElse(false),
                () -> standings().toString());
        return found.getFirst();
    }

    /// Returns a node other than the leader.
    default int follower() {
        return (awaitLeader() + 1) % size();
    }

    /// Waits, with a time limit, until every node responds and knows the leader.
    default void awaitAllReady(Duration atMost) {
        Await.until(
                "all nodes of " + product() + " know a leader",
                atMost,
                () -> standings().stream().allMatch(s -> s.isPresent() && s.get().leader() != 0),
                () -> standings().toString());
    }

    private List<Optional<NodeStatus>> standings() {
        return endpoints().stream().map(NodeStatus::of).toList();
    }
}
