package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.MemberAddresses;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.discovery.Discovery;
import java.io.IOException;
import java.nio.file.Files;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a node with `cluster.peers` a member of its peers' cluster. Every step is repeated until
/// it succeeds, and the next start continues after a crash.
final class PeerJoin {

    private static final Logger LOG = LoggerFactory.getLogger(PeerJoin.class);

    /// Exists in the data directory until the cluster has added the node.
    static final String MARKER = "joining";

    private final Discovery discovery;
    private final NodeStarter starter;
    private final NodeConfig loaded;
    private boolean isCertified;

    private interface Step {
        void run(Discovery.Member member) throws CommandFailure, IOException, InterruptedException;
    }

    PeerJoin(Discovery discovery, NodeStarter starter, NodeConfig loaded) {
        this.discovery = discovery;
        this.starter = starter;
        this.loaded = loaded;
        isCertified = loaded.security().certificate() != null;
    }

    /// Writes the files with which an empty node joins. Returns false if the node must create the
    /// cluster instead.
    boolean prepare() throws IOException, InterruptedException {
        Files.deleteIfExists(loaded.directory().resolve(MARKER));
        if (discovery.await(loaded.cluster().mayCreate()).isEmpty()) {
            LOG.warn("creates a new, empty cluster, because no peer has data");
            return false;
        }
        withAnyMember(this::prepareWith);
        return true;
    }

    private void prepareWith(Discovery.Member member)
            throws CommandFailure, IOException, InterruptedException {
        if (!isCertified) {
            discovery.fetchCertificate(member);
            isCertified = true;
        }
        try (var remote = connect(member)) {
            ServerCommand.requireReachable(loaded, remote);
            requireLeader(remote);
            // This strict read also brings the remote node's list of members up to date.
            var id = ServerCommand.joining(loaded, remote);
            removeFormerSelf(remote);
            DurableFiles.replace(loaded.directory().resolve(MARKER), new byte[0]);
            JoinFiles.write(starter, loaded, id, remote);
        }
    }

    private static void requireLeader(RemoteAdmin remote) throws CommandFailure {
        if (remote.members().getLeader().isEmpty()) {
            throw new CommandFailure(
                    remote
                            + " has data, but no leader. If this lasts, start the other nodes; if"
                            + " their data is lost too, recover the cluster from that node");
        }
    }

    /// Removes the member of this name, which has forgotten its votes and must not return under its
    /// old id.
    private void removeFormerSelf(RemoteAdmin remote) throws CommandFailure, InterruptedException {
        for (var member : remote.members().getMembersList()) {
            if (member.getPending() || !member.getName().equals(loaded.name())) {
                continue;
            }
            if (!member.getRole().equals("down")) {
                throw new CommandFailure(
                        "a member called %s is running at %s"
                                .formatted(loaded.name(), member.getRaftAddress()));
            }
            LOG.warn("the data directory is empty: replaces the former member {}", loaded.name());
            remote.remove(loaded.name());
        }
        remote.requireUnused(MemberAddresses.newMember(loaded).raftAddress());
    }

    /// Has the cluster add the running node, unless an earlier start has done so.
    void finish(MemberId self) throws IOException, InterruptedException {
        var marker = loaded.directory().resolve(MARKER);
        if (Files.exists(marker)) {
            withAnyMember(member -> {
                try (var remote = connect(member)) {
                    ServerCommand.requireSameGroup(loaded, remote);
                    requireLeader(remote);
                    remote.add(MemberAddresses.member(self, loaded));
                }
            });
            Files.delete(marker);
            LOG.info("has joined the cluster");
        }
    }

    private RemoteAdmin connect(Discovery.Member member) throws CommandFailure, IOException {
        return new RemoteAdmin(
                member.grpcAddress(),
                ConnectionOptions.of(OwnCertificates.use(loaded).security(), null));
    }

    private void withAnyMember(Step step) throws InterruptedException {
        while (true) {
            for (var member : discovery.await(false)) {
                try {
                    step.run(member);
                    return;
                } catch (CommandFailure | IOException e) {
                    discovery.pause(String.valueOf(e.getMessage()));
                }
            }
        }
    }
}
