package dev.mainstay.server.cli.local;

import dev.mainstay.server.cli.start.IntentOptions;
import dev.mainstay.server.cli.start.NodeStarter;
import dev.mainstay.server.cli.start.PortCheck;
import dev.mainstay.server.cli.start.RecoverCommand;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.util.List;

/// Recovers a local cluster of which only one node's data is left.
final class LocalRecovery {

    static final String NO_MAJORITY_HINT =
            "No majority of the nodes runs, so nothing can be written. To start the others: cluster"
                + " start. If their data are lost for good: cluster recover N, with the node that"
                + " has the newest data.";

    private final LocalCluster cluster;
    private final ClusterFolder folder;
    private final NodeStarter starter;

    LocalRecovery(LocalCluster cluster, ClusterFolder folder, NodeStarter starter) {
        this.cluster = cluster;
        this.folder = folder;
        this.starter = starter;
    }

    /// Recovers from `survivor`. The other nodes are erased only once the new cluster runs. If the
    /// command is interrupted after that, `cluster replace` brings each of them back.
    int recover(
            ClusterNode survivor, List<ClusterNode> nodes, IntentOptions intent, boolean isAgreed)
            throws CommandFailure, BadConfig, IOException, InterruptedException {
        intent.check(survivor.config().archive());
        cluster.stop(nodes);
        var before = folder.read();
        var after =
                new ClusterFolder.Description(
                        MemberAddresses.newNumber(),
                        before.nodes(),
                        before.basePort(),
                        before.settings());
        if (!RecoverCommand.recover(starter, survivor.config(), after.group(), intent, isAgreed)) {
            Terminal.print("The nodes are stopped now: cluster start");
            return 1;
        }
        folder.configure(after);
        folder.write(after);
        PortCheck.check(survivor.config());
        survivor.start();
        var _ = LocalCluster.awaitAnswer(survivor, Deadline.in(LocalCluster.READY));
        Terminal.print(survivor.name() + " serves, alone so far");
        try (var remote = survivor.adminAsMember()) {
            for (var node : nodes) {
                if (!node.name().equals(survivor.name())) {
                    var self = cluster.rejoin(node, remote);
                    Terminal.print("%s is member %s".formatted(node.name(), self.id()));
                }
            }
        }
        return 0;
    }
}
