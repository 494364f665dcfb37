package dev.mainstay.server.follow;

import dev.mainstay.consensus.Member;
import io.grpc.Channel;
import java.util.List;

/// Pulls entries without naming a format, as a cascading replica of release 0.4 does.
public final class OldDownstream {

    private OldDownstream() {}

    /// Returns how many messages have arrived first.
    public static int pull(Channel upstream, long cluster, Member self) throws Exception {
        var request = new PullRequest(cluster, self, 1, 0, 0, List.of(), 0);
        try (var stream = UpstreamStream.open(upstream, request)) {
            return stream.poll(60_000).size();
        }
    }
}
