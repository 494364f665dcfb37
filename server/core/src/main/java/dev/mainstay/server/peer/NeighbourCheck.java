package dev.mainstay.server.peer;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.release.Build;
import dev.mainstay.support.Threads;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.StatusRuntimeException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/// Asks running nodes for their cluster's format, and refuses to run beside them if that is too
/// old.
///
/// Below [FormatGate#OLDEST_FORMAT], only nodes of this version may run, and their leader raises
/// the format. A node of the last release could pass the entries of that format on to an older one.
public final class NeighbourCheck {

    private NeighbourCheck() {}

    /// Blocks for seconds at most. A node that does not answer is no obstacle.
    public static void require(
            ChannelCredentials credentials, long group, Collection<String> addresses)
            throws CannotStartException {
        var reports = new ConcurrentSkipListMap<String, ReportResponse>();
        try (var calls = Threads.virtual("neighbour-check").scope()) {
            for (var at : addresses) {
                calls.execute(() ->
                        ask(at, credentials, group).ifPresent(report -> reports.put(at, report)));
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
                throw new CannotStartException(refusal(node.getKey()));
            }
        }
    }

    public static boolean isUpgraded(ReportResponse report) {
        return report.getFormat() >= FormatGate.OLDEST_FORMAT;
    }

    private static Optional<ReportResponse> ask(
            String address, ChannelCredentials credentials, long group) {
        var channel = Grpc.newChannelBuilder(address, credentials).build();
        try {
            return Optional.of(report(channel, group));
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }

    public static ReportResponse report(Channel node, long group) {
        return PeerGrpc.newBlockingStub(node)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .report(ReportRequest.newBuilder().setGroup(group).build());
    }

    public static String refusal(String address) {
        return ("the node at %s has not finished an upgrade to 0.5, and version %s cannot run"
                    + " beside it. Either stop all nodes and start them with the new version, or"
                    + " upgrade node by node through each release, and let each upgrade finish")
                .formatted(address, Build.CURRENT.version());
    }
}
