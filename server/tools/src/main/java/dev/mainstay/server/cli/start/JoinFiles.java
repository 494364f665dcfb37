package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.Probe;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the files with which an empty node joins a cluster: as a Raft member, as a cascading
/// replica if it was announced as one, or as a node of a standby cluster.
public final class JoinFiles {

    private JoinFiles() {}

    /// @param remote a node of the cluster, which has applied the announcement if there is one
    public static void write(
            NodeStarter starter, NodeConfig config, MemberId self, RemoteAdmin remote)
            throws CommandFailure, IOException {
        var probe = remote.probe(self.number());
        FollowFile.write(config.directory(), following(probe));
        starter.writeBootstrap(config.directory(), new Bootstrap(self, remote.group(), List.of()));
    }

    private static @Nullable Following following(Probe member) {
        if (member.isStandby()) {
            return member.following();
        }
        return member.announcedUpstream().isEmpty()
                ? null
                : Following.cascading(member.announcedUpstream(), member.state().primary());
    }
}
