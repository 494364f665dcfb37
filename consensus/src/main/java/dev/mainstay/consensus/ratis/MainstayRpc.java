package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.lease.ReadLeases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/// Plugs our transport into Ratis, which instantiates this class by name. Incoming requests arrive
/// at a [RaftPort] and pass through [GroupGuards]. A leader sends through one [Appender] per
/// follower.
public final class MainstayRpc implements RpcType {

    static final String HOOKS = "mainstay.hooks";
    static final String PORT = "mainstay.port";

    /// Where this member listens.
    record Port(
            InetSocketAddress address, PeerEncryption encryption, RaftPort.NetworkFaults wires) {}

    /// What the transport needs of the member it serves.
    interface Hooks {

        /// Frees disk space if needed, because a new term or entries are about to be written.
        void makeRoom();

        /// Begins to store a vote that this member may give next. Returns at once.
        default void voting(long term, String candidate) {}

        /// Returns how long a sync takes on this member's disk.
        default long syncMillis() {
            return 0;
        }

        /// See [PeerRequests#report].
        default byte[] report() {
            return new byte[0];
        }

        /// Makes the vote that was just given durable.
        void voted() throws IOException;

        /// Reports a leader's commit index, which may be beyond this member's log.
        void committed(long index);

        /// See [LeaderRequests#heard].
        default void leaderHeard(long term) {}

        /// See [LeaderRequests#refused].
        default void appendRefused(AppendEntriesRequestProto request) {}

        /// Reports that this leader has begun to track a follower.
        void appending(FollowerInfo follower);

        /// Reports that the calling thread begins to replicate to a follower.
        void replicating(FollowerInfo follower);

        /// Reports that the process of this member's leader has exited.
        void leaderDied(MemberId leader);

        /// Reports that the leader asks this member to campaign for the next term.
        void offered(LeadershipOffer offer);

        /// Reports that this member requests pre-votes, which the target of a leadership transfer
        /// never does.
        default void preVoting() {}

        /// See [PeerRequests#term].
        default long term() {
            return Peers.NO_ANSWER;
        }

        ReadLeases leases();

        /// Whether a peer waits for what is committed next.
        boolean isCommitAwaited();

        /// Whether this member's attempts to fetch a checkpoint keep failing.
        boolean isFetchFailing();
    }

    @Override
    public String name() {
        return MainstayRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(
                this,
                parameters.getNonNull(HOOKS, Hooks.class),
                parameters.getNonNull(PORT, Port.class),
                new AtomicReference<>(),
                new SpareFollowers(),
                new ReleaseCheck());
    }

    /// @param idle the newest one
    private record Factory(
            RpcType type,
            Hooks hooks,
            Port port,
            AtomicReference<@Nullable IdleAppender> idle,
            SpareFollowers spares,
            ReleaseCheck releases)
            implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            hooks.appending(follower);
            var spare = IdleAppender.instead(division, leader, follower, idle.get());
            if (spare != null) {
                idle.set(spare);
                return spare;
            }
            return new Appender(
                    division, leader, follower, hooks, port.encryption, spares, releases);
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            try {
                return new RaftPort(server, new GroupGuards(server, hooks), type, port);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot listen at %s: %s".formatted(port.address, e.getMessage()), e);
            }
        }
    }
}
