package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/// What the other members ask of this one. Any thread.
interface PeerRequests {

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException;

    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException;

    /// May take long.
    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException;

    /// Another member is connected to this one.
    default void called(MemberId member) {}

    /// The last connection of another member has ended.
    default void hungUp(MemberId member) {}

    /// This member is about to write a new term, as it campaigns or hears of one meanwhile.
    default void termMayRise() {}

    /// The leader asks this member to stand for the next term.
    default void offered(LeadershipOffer offer) {}

    /// This member asks whether it would be elected, which one that was told to stand does not.
    default void standsUnasked() {}

    /// This member asks the others for their votes now, and has given itself its own.
    default void campaigning() {}

    /// As Ratis answers.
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
