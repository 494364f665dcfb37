package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.discovery.Discovery;
import dev.mainstay.server.follow.FollowFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a node with `cluster.peers` a member of its peers' cluster. Every step is repeated until
/// it succeeds, and the next start continues after a crash.
///
/// `cluster.standby_of` counts only while no peer has data. Otherwise the node takes the side that
/// its peers are on, which a promotion or a switch may have changed.
final class PeerJoin {

    private static final Logger LOG = LoggerFactory.getLogger(PeerJoin.class);

    /// Exists in the data directory until the cluster has added the node.
    static final String MARKER = "joining";

    private final Discovery discovery;
    private final NodeStarter starter;
    private final NodeConfig loaded;

    /// Whether the site has changed sides without this node.
    private boolean isLeftOut;

    private interface Step {
        void run(Discovery.Member member) throws CommandFailure, IOException, InterruptedException;
    }

    PeerJoin(Discovery discovery, NodeStarter starter, NodeConfig loaded) {
        this.discovery = discovery;
        this.starter = starter;
        this.loaded = loaded;
    }

    /// Writes the files with which an empty node joins, or begins a standby cluster. Returns false
    /// if the node must create a new, empty cluster instead.
    boolean prepare() throws IOException, InterruptedException {
        boolean isStandby = loaded.cluster().beginsAsStandby();
        // A standby invents no data, so it may begin again although its peers have had some.
        for (boolean mayCreate = loaded.cluster().mayCreate(); true; mayCreate = false) {
            Files.deleteIfExists(loaded.directory().resolve(MARKER));
            var members = discovery.await(isStandby || mayCreate);
            if (members.isEmpty() && !isStandby) {
                LOG.warn("creates a new, empty cluster, because no peer has data");
                return false;
            }
            if (members.isEmpty() ? beginStandby() : withAny(members, this::prepareWith)) {
                return true;
            }
        }
    }

    /// Returns false, after a pause, if the primary cannot have a standby now.
    private boolean beginStandby() throws InterruptedException {
        try {
            var primary = findPrimary();
            ServerCommand.requireNotExposed(OwnCertificates.use(loaded));
            var self = MemberAddresses.newMember(loaded);
            primary.write(starter, loaded.directory(), self.id(), List.of(self));
            LOG.info("creates a standby of {}, because no peer has data", primary.sources());
            return true;
        } catch (CommandFailure | IOException e) {
            discovery.pause("primary", String.valueOf(e.getMessage()));
            return false;
        }
    }

    /// Returns the primary of `cluster.standby_of`, and gets this node's certificate.
    private StandbySource findPrimary() throws CommandFailure, IOException {
        var archive = loaded.cluster().primaryArchive();
        if (archive != null) {
            var primary = StandbySource.resolve(archive, loaded);
            OwnCertificates.createAuthority(loaded, true);
            return primary;
        }
        var members = discovery.findPrimary();
        var addresses = members.stream().map(Discovery.Member::grpcAddress).toList();
        var failures = new ArrayList<String>();
        for (var member : members) {
            try {
                discovery.fetchCertificate(member);
                try (var remote = connect(member)) {
                    ServerCommand.requireReachable(loaded, remote);
                    return new StandbySource(StandbySource.writingCluster(remote), addresses);
                }
            } catch (CommandFailure | IOException e) {
                failures.add(e.getMessage());
            }
        }
        throw new CommandFailure(String.join("; ", failures));
    }

    private void prepareWith(Discovery.Member member)
            throws CommandFailure, IOException, InterruptedException {
        discovery.fetchCertificate(member);
        try (var remote = connect(member)) {
            ServerCommand.requireReachable(loaded, remote);
            remote.requireSupported();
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
    ///
    /// @throws CommandFailure if the node can never be added, and must stop
    void finish(MemberId self) throws CommandFailure, IOException, InterruptedException {
        var marker = loaded.directory().resolve(MARKER);
        if (!Files.exists(marker)) {
            return;
        }
        var file = FollowFile.open(loaded.directory());
        boolean isStandby = file != null && file.get().isStandby();
        for (boolean isDone = false; !isDone; ) {
            isDone = withAny(discovery.await(false), member -> add(self, isStandby, member));
        }
        if (isLeftOut) {
            throw new CommandFailure(
                    "this site has changed sides while this node was joining: empty %s, and start the node again"
                            .formatted(loaded.directory()));
        }
        Files.delete(marker);
        LOG.info("has joined the cluster");
    }

    /// Adds the node only on the side for which it was prepared: a Raft group would wait for ever
    /// for a standby node, and a standby cluster would count on a node that pulls nothing.
    private void add(MemberId self, boolean isStandby, Discovery.Member member)
            throws CommandFailure, IOException, InterruptedException {
        try (var remote = connect(member)) {
            ServerCommand.requireSameGroup(loaded, remote);
            requireLeader(remote);
            RemoteAdmin.Condition isOnSameSide = () -> isStandby == remote.probe(0).isStandby();
            remote.add(MemberAddresses.member(self, loaded), isOnSameSide);
            isLeftOut = !remote.names().contains(loaded.name()) && !isOnSameSide.holds();
        }
    }

    private RemoteAdmin connect(Discovery.Member member) throws CommandFailure, IOException {
        return new RemoteAdmin(
                member.grpcAddress(),
                ConnectionOptions.of(OwnCertificates.use(loaded).security(), null));
    }

    /// Returns whether a step has succeeded with one of the members. Pauses after each failure.
    private boolean withAny(List<Discovery.Member> members, Step step) throws InterruptedException {
        for (var member : members) {
            try {
                step.run(member);
                return true;
            } catch (CommandFailure | IOException e) {
                discovery.pause("peers", String.valueOf(e.getMessage()));
            }
        }
        return false;
    }
}
