package dev.mainstay.server.cli.remote;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.peer.ReportResponse;
import dev.mainstay.server.release.Build;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;

/// Asks running nodes for their versions, and refuses those beside which this build cannot run.
public final class NeighbourCheck {

    static final String OLD_RELEASE = "runs a release before 0.4";
    private static final String UNFINISHED = "runs 0.4, but has not finished its upgrade";

    private NeighbourCheck() {}

    /// Blocks for seconds at most. A node that does not answer is no obstacle.
    ///
    /// @param hasOldFormat whether the caller knows that the cluster's format is too old. Release
    ///   0.4 does not report the format
    public static void require(
            ConnectionOptions access,
            long group,
            Collection<String> addresses,
            boolean hasOldFormat)
            throws CommandFailure {
        var reports = new ConcurrentSkipListMap<String, ReportResponse>();
        try (var calls = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var at : addresses) {
                calls.execute(
                        () -> ask(at, access, group).ifPresent(report -> reports.put(at, report)));
            }
        }
        judge(reports, hasOldFormat);
    }

    private static Optional<ReportResponse> ask(
            String address, ConnectionOptions access, long group) {
        try (var remote = new RemoteAdmin(address, access)) {
            return Optional.of(remote.report(group));
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }

    static void judge(Map<String, ReportResponse> reports, boolean hasOldFormat)
            throws CommandFailure {
        // An upgraded cluster ignores a member that returns with its old build.
        if (reports.values().stream()
                .anyMatch(report -> report.getFormat() >= FormatGate.OLDEST_FORMAT)) {
            return;
        }
        for (var node : reports.entrySet()) {
            if (node.getValue().getVersion().equals(Build.UNNUMBERED)) {
                throw refusal(node.getKey(), OLD_RELEASE);
            }
            if (hasOldFormat && node.getValue().getFormat() == 0) {
                throw refusal(node.getKey(), UNFINISHED);
            }
        }
    }

    static CommandFailure refusal(String address, String reason) {
        return new CommandFailure(
                ("the node at %s %s, and version %s cannot run beside it. Either stop all nodes and"
                     + " start them with the new version, or upgrade node by node through each"
                     + " release, and let each upgrade finish")
                        .formatted(address, reason, Build.CURRENT.version()));
    }
}
