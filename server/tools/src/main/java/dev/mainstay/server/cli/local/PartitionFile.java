package dev.mainstay.server.cli.local;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.support.NetworkPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// The file from which the nodes of a local cluster learn of a [NetworkPartition].
record PartitionFile(Path path) {

    static final String NAME = "partition";

    /// Makes these nodes a side of their own, and returns when the partition is in effect.
    void cutOff(List<ClusterNode> side, List<ClusterNode> all)
            throws CommandFailure, IOException, InterruptedException {
        var ports = side.stream().map(PartitionFile::ports).distinct().toList();
        if (ports.size() == all.size()) {
            throw new CommandFailure("a partition needs a node on the other side");
        }
        Files.writeString(
                path,
                String.join(" ", ports) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        Thread.sleep(NetworkPartition.DELAY);
    }

    private static String ports(ClusterNode node) {
        var at = node.config().advertise();
        return at.sqlPort() + " " + at.grpcPort() + " " + at.raftPort();
    }

    /// Ends the partition, and returns whether there was one.
    boolean heal() throws IOException, InterruptedException {
        if (!Files.deleteIfExists(path)) {
            return false;
        }
        Thread.sleep(NetworkPartition.DELAY);
        return true;
    }

    /// Returns the names of those of `nodes` that are on the side of `node`.
    List<String> sideOf(ClusterNode node, List<ClusterNode> nodes) {
        var partition = new NetworkPartition(path, node.config().advertise().sqlPort());
        return nodes.stream()
                .filter(other -> !partition.blocks(other.config().advertise().sqlPort()))
                .map(ClusterNode::name)
                .toList();
    }

    /// Returns the sides as in `n0 n2 | n1`, or "" without a partition.
    String describe(List<ClusterNode> nodes) {
        var sides =
                nodes.stream()
                        .map(node -> String.join(" ", sideOf(node, nodes)))
                        .distinct()
                        .toList();
        return sides.size() > 1 ? String.join(" | ", sides) : "";
    }

    /// Returns whether a partition separates the node from at least half of the voters.
    boolean isInMinority(ClusterNode node, List<ClusterNode> nodes) {
        var voters = nodes.stream().filter(other -> !other.isReplica()).toList();
        return Files.exists(path) && sideOf(node, voters).size() * 2 <= voters.size();
    }
}
