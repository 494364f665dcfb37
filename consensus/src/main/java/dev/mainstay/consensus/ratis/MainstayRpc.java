package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/// How Ratis' members talk to each other: what comes in over a [RaftPort] goes through
/// [GroupGuards], and what a leader sends, and when, is [Appender]'s. Made by Ratis, by name; runs
/// on its threads.
public final class MainstayRpc implements RpcType {

    static final String HOOKS = "mainstay.hooks";
    static final String PORT = "mainstay.port";

    /// Where this member listens.
    record Port(InetSocketAddress address, PeerEncryption encryption, RaftPort.Wires wires) {}

    /// What the transport needs of the member it serves.
    interface Hooks {

        /// A new term or entries are about to be written, though the disk may be full.
        void makeRoom();

        /// Makes the vote that was just given durable.
        void voted() throws IOException;

        /// A leader said that so much is committed; this member's log may not have it yet.
        void committed(long index);

        /// A leader began to follow this follower's progress.
        void appending(FollowerInfo follower);

        /// The thread that calls this begins to send to it.
        void feeding(FollowerInfo follower);

        /// The process of the leader that this member followed has ended.
        void leaderDied(MemberId leader);

        /// The leader asks this member to stand for the next term.
        void offered(LeadershipOffer offer);

        /// See [PeerRequests#standsUnasked].
        default void standsUnasked() {}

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
                new AtomicReference<>());
    }

    /// @param idle the newest one
    private record Factory(
            RpcType type, Hooks hooks, Port port, AtomicReference<@Nullable IdleAppender> idle)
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
            return new Appender(division, leader, follower, hooks, port.encryption);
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
