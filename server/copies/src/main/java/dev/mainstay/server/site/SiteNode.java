package dev.mainstay.server.site;

import com.google.common.net.HostAndPort;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.LocalSource;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.follow.PulledLog;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.gateway.StandbyAddresses;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.support.BoundedCall;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The parts of a node that the work on sites needs. Thread-safe.
public final class SiteNode {

    /// The calls between nodes.
    static final TextCalls PEERS = new TextCalls("mainstay.peer.Sites");

    final NodeConfig config;
    final GroupGateway gateway;
    final LocalSource source;
    final long cluster;
    final MemberId self;

    /// Null on a Raft member.
    final @Nullable PulledLog pulled;

    final StandbyRotation rotation = new StandbyRotation(System::nanoTime);

    private final Function<String, Channel> channels;
    private final Runnable restart;

    /// Guarded by `this`.
    private boolean isChanging;

    /// @param channels by gRPC address
    /// @param restart stops the node and starts it again, on another thread
    public SiteNode(
            NodeConfig config,
            GroupGateway gateway,
            ReplicatedLog log,
            LocalSource source,
            Function<String, Channel> channels,
            Runnable restart) {
        this.config = config;
        this.gateway = gateway;
        this.source = source;
        this.channels = channels;
        this.restart = restart;
        cluster = gateway.clusterId();
        self = log.status().self();
        pulled = log instanceof PulledLog own ? own : null;
    }

    Probe probeSelf() throws IOException {
        return source.probe(Probe.Request.of(cluster));
    }

    /// Returns the answers of the nodes at these addresses that belong to this node's database.
    Map<String, Probe> probe(Collection<String> addresses) {
        return Probe.askAll(addresses, channels, cluster);
    }

    /// Like [#probe], for one node and in the background.
    CompletableFuture<Optional<Probe>> startProbe(String address) {
        return Probe.start(channels.apply(address), Probe.Request.of(cluster));
    }

    /// Like [#probe], for decisions that depend on who is silent.
    Map<String, Probe> probeTwice(Collection<String> addresses) {
        return Probe.askAllTwice(addresses, channels, cluster);
    }

    static List<String> addresses(Membership members) {
        return members.members().stream().map(Member::grpcAddress).toList();
    }

    List<String> standbys() {
        return new StandbyAddresses(cluster).in(gateway.store());
    }

    /// Returns this node's log, or fails if the node is no part of a standby cluster.
    PulledLog standbyLog() throws LogOperationException {
        if (pulled == null || !gateway.isStandbyCluster()) {
            throw refusal("this is no standby cluster");
        }
        return pulled;
    }

    /// Calls one of the [#PEERS] methods of the node at `address`.
    Map<String, String> call(
            String address, String method, Map<String, String> arguments, Duration timeout)
            throws LogOperationException {
        var request = new HashMap<>(arguments);
        request.put("cluster", Long.toString(cluster));
        try {
            return PEERS.call(channels.apply(address), method, request, timeout);
        } catch (StatusRuntimeException e) {
            var status = e.getStatus();
            throw refusal(
                    address
                            + ": "
                            + Objects.requireNonNullElse(
                                    status.getDescription(), status.getCode().name()));
        }
    }

    String address() {
        var own = config.advertise();
        return HostAndPort.fromParts(own.host(), own.grpcPort()).toString();
    }

    /// Starts a call to the claims in this cluster's archive; null if it has none.
    <T> @Nullable BoundedCall<T> callClaims(EpochClaims.Work<T> work) {
        var following = pulled == null ? null : pulled.file().get();
        try (var view = gateway.store().openReadView()) {
            var url =
                    following != null && following.followsArchive()
                            ? ArchiveSource.parse(following.sources().getFirst()).url()
                            : ArchiveFork.url(view);
            return url.isEmpty()
                    ? null
                    : EpochClaims.call(url, config.archive(), cluster, Epochs.of(view), work);
        }
    }

    ForkImages images() {
        return new ForkImages(config.directory(), cluster, gateway::store);
    }

    /// Records a change of this node's role, and restarts the node. Only the first change counts.
    synchronized void change(RoleChange change) throws IOException {
        if (!isChanging) {
            // The node deletes its votes, so it could vote twice under its old id.
            assert !change.member().equals(self) && change.cluster() == cluster
                    : change + " of " + self;
            change.record(config.directory(), gateway.store());
            isChanging = true;
            restart.run();
        }
    }

    synchronized boolean isChanging() {
        return isChanging;
    }

    /// Makes this member a standby node. Its fellow members notice that, and do the same.
    void demote(UnaryOperator<Following> pointed) throws IOException {
        var site = SiteIds.rename(gateway.membership(), SiteIds::demoted);
        change(
                RoleChange.demoted(
                        cluster, self, pointed.apply(Following.standby(List.of(), site))));
    }

    static LogOperationException refusal(String why) {
        return new LogOperationException(Kind.FAILED, why);
    }
}
