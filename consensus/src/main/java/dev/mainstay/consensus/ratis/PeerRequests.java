package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/// Handles the Raft requests of other members, and related transport events. Thread-safe.
interface PeerRequests {

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException;

    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException;

    /// May take long.
    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException;

    /// Returns the term that this member reports to a leader, as [Peers#term] describes it.
    default long term() {
        return Peers.NO_ANSWER;
    }

    /// Reports that another member is connected to this one.
    default void connected(MemberId member) {}

    /// Reports that the last connection from another member has closed.
    default void disconnected(MemberId member) {}

    /// Reports that this member is about to write a new term.
    default void termMayRise() {}

    /// Reports that the leader asks this member to campaign for the next term.
    default void offered(LeadershipOffer offer) {}

    /// See [Candidacy#request].
    default RequestVoteReplyProto campaign(
            RequestVoteRequestProto request, Callable<RequestVoteReplyProto> send)
            throws IOException {
        throw new IOException("this member does not campaign");
    }

    /// Returns the report that [dev.mainstay.consensus.ReplicatedLog#askForReport] asks for.
    default byte[] report() {
        return new byte[0];
    }

    /// Waits for the requests that still write a term or a configuration, after the server has
    /// closed and refuses new ones.
    default void awaitWrites() {}

    /// Returns a handler that passes requests straight to Ratis.
    static PeerRequests toRatis(RaftServer server) {
        return new PeerRequests() {

            @Override
            public CompletableFuture<AppendEntriesReplyProto> append(
                    AppendEntriesRequestProto request) throws IOException {
                return server.appendEntriesAsync(request);
            }

            @Override
            public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
                return server.requestVote(request);
            }

            @Override
            public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
                    throws IOException {
                return server.installSnapshot(request);
            }
        };
    }
}
