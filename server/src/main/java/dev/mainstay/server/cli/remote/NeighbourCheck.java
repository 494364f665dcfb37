package dev.mainstay.server.cli.remote;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.peer.ReportResponse;
import dev.mainstay.server.release.Build;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;

/// Asks running nodes for their cluster's format, and refuses to run beside them if that is too
/// old.
///
/// Below [FormatGate#OLDEST_FORMAT], only nodes of this version may run, and their leader raises
/// the format. A node of the last release could pass the entries of that format on to an older one.
public final class NeighbourCheck {

    private NeighbourCheck() {}

    /// Blocks for seconds at most. A node that does not answer is no obstacle.
    public static void require(ConnectionOptions access, long group, Collection<String> addresses)
            throws CommandFailure {
        var reports = new ConcurrentSkipListMap<String, ReportResponse>();
        try (var calls = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var at : addresses) {
                calls.execute(
                        () -> ask(at, access, group).ifPresent(report -> reports.put(at, report)));
            }
        }
        // An upgraded cluster ignores a member that returns with its old build.
        if (reports.values().stream().anyMatch(NeighbourCheck::isUpgraded)) {
            return;
        }
        for (var node : reports.entrySet()) {
            if (!Build.parse(node.getValue().getVersion())
                    .version()
                    .equals(Build.CURRENT.version())) {
                throw refusal(node.getKey());
            }
        }
    }

    static boolean isUpgraded(ReportResponse report) {
        return report.getFormat() >= FormatGate.OLDEST_FORMAT;
    }

    private static Optional<ReportResponse> ask(
            String address, ConnectionOptions access, long group) {
        try (var remote = new RemoteAdmin(address, access)) {
            return Optional.of(remote.report(group));
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }

    static CommandFailure refusal(String address) {
        return new CommandFailure(
                ("the node at %s has not finished an upgrade to 0.5, and version %s cannot run"
                     + " beside it. Either stop all nodes and start them with the new version, or"
                     + " upgrade node by node through each release, and let each upgrade finish")
                        .formatted(address, Build.CURRENT.version()));
    }
}
