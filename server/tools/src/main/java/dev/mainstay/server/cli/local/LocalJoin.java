package dev.mainstay.server.cli.local;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.start.JoinFiles;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.PortCheck;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.PrivateFiles;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes a node of a local cluster join with an empty disk, for `cluster add` and `cluster
/// replace`.
record LocalJoin(ClusterFolder folder, NodeStarter starter, LaunchCommand launch) {

    /// Adds the next node to the folder, and makes it join.
    ///
    /// @param replicaOf see [ClusterNode#replicaOf]
    /// @param leader the node that leads
    ClusterNode add(@Nullable String replicaOf, ClusterNode leader)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        var before = folder.read();
        var after =
                new ClusterFolder.Description(
                        before.group(), before.nodes() + 1, before.basePort(), before.settings());
        var config = folder.nodeConfig(after, before.nodes());
        PortCheck.check(config);
        try (var remote = leader.adminAsMember()) {
            // The cluster may refuse the announcement, so nothing is written before it.
            var self = announce(config, replicaOf, remote);
            folder.configure(after);
            folder.write(after);
            var node = folder.nodes(launch).getLast();
            if (replicaOf != null) {
                node.setReplicaOf(replicaOf);
            }
            var _ = join(node, self, remote);
            return node;
        }
    }

    /// Erases a stopped node, and makes it join the cluster behind `remote` in the role that it
    /// had.
    Member rejoin(ClusterNode node, RemoteAdmin remote)
            throws CommandFailure, IOException, InterruptedException {
        return join(node, announce(node.config(), node.replicaOf(), remote), remote);
    }

    private static Member announce(
            NodeConfig config, @Nullable String replicaOf, RemoteAdmin remote)
            throws CommandFailure {
        remote.requireSupported();
        var self = MemberAddresses.newMember(config);
        if (replicaOf == null) {
            return self;
        }
        var answer =
                remote.sites(
                        "Announce", Map.of("address", self.raftAddress(), "upstream", replicaOf));
        return MemberAddresses.member(
                new MemberId(config.name(), Long.parseLong(answer.getOrDefault("number", ""))),
                config);
    }

    private Member join(ClusterNode node, Member self, RemoteAdmin remote)
            throws CommandFailure, IOException, InterruptedException {
        node.erase();
        PrivateFiles.createFolder(node.config().directory());
        JoinFiles.write(starter, node.config(), self.id(), remote);
        PortCheck.check(node.config());
        node.start();
        LocalCluster.awaitAnswer(node, Deadline.in(LocalCluster.READY));
        Terminal.print(node.name() + " runs, and is a member once it has the others' data");
        remote.add(self, () -> requireRunning(node));
        // Raft adds a member only when it has the data. A node that pulls may still be copying.
        while (requireRunning(node)
                && Files.exists(node.config().directory().resolve(Identity.FOLLOW_FILE))
                && node.report().filter(NodeReport::isReady).isEmpty()) {
            Thread.sleep(Duration.ofMillis(100));
        }
        return self;
    }

    private static boolean requireRunning(ClusterNode node) throws CommandFailure {
        try {
            if (node.isRunning()) {
                return true;
            }
            throw new CommandFailure(node.name() + " halted: " + node.lastLine());
        } catch (IOException e) {
            throw new CommandFailure(node.name() + " cannot be looked at: " + e.getMessage());
        }
    }
}
