package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.lease.ReadLeases;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;

/// The AppendEntries requests on one connection to a follower, which answers them in order. Each
/// request carries an offer of [read leases][ReadLeases], and each response the follower's answer.
///
/// One thread at a time may send, while another receives.
final class AppendChannel {

    private static final long NO_INDEX = -1;

    /// A request, its response, and the time between the two.
    record Exchange(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long millis) {}

    private record Unanswered(
            AppendEntriesRequestProto request, ReadLeases.Sent offer, Timestamp sendTime) {}

    private final MemberConnection connection;
    private final FollowerInfo follower;
    private final ReadLeases leases;
    private final Queue<Unanswered> unanswered = new ConcurrentLinkedQueue<>();

    AppendChannel(MemberConnection connection, FollowerInfo follower, ReadLeases leases) {
        this.connection = connection;
        this.follower = follower;
        this.leases = leases;
    }

    /// Connects unless the connection is open. No request may be unanswered.
    void connect() throws IOException {
        connection.connectIfNeeded();
    }

    /// Sends a request. After a failure, [#receive] fails too.
    ///
    /// @param committed the leader's commit index
    void send(AppendEntriesRequestProto request, long committed) throws IOException {
        boolean isEmpty = request.getEntriesCount() == 0;
        var offer =
                leases.offer(
                        request.getLeaderTerm(),
                        RatisTypes.memberId(follower.getId()),
                        Math.max(lastIndex(request), committed),
                        isEmpty);
        follower.updateLastRpcSendTime(isEmpty);
        unanswered.add(new Unanswered(request, offer, Timestamp.currentTime()));
        connection.send(LeaseFields.with(request, offer.offer()));
    }

    /// Waits for the response to the oldest unanswered request. After a failure the caller must
    /// [#reset] the channel.
    Exchange receive() throws IOException {
        var reply = connection.receive(AppendEntriesReplyProto.parser());
        var sent = unanswered.remove();
        var answer = LeaseFields.of(reply);
        var result = reply.getResult();
        if (answer != null
                && result != AppendResult.NOT_LEADER
                && reply.getTerm() == sent.offer.term()) {
            long stored = result == AppendResult.SUCCESS ? lastIndex(sent.request) : NO_INDEX;
            leases.answered(sent.offer, answer, Math.max(stored, follower.getMatchIndex()));
        }
        follower.updateLastRespondedAppendEntriesSendTime(sent.sendTime);
        return new Exchange(sent.request, reply, sent.sendTime.elapsedTimeMs());
    }

    /// Gives up the unanswered requests, and with them the connection. Nobody may be sending.
    void reset() {
        if (!unanswered.isEmpty()) {
            connection.disconnect();
            unanswered.clear();
        }
    }

    int unansweredRequests() {
        return unanswered.size();
    }

    long unansweredBytes() {
        long bytes = 0;
        for (var sent : unanswered) {
            bytes += sent.request.getSerializedSize();
        }
        return bytes;
    }

    private static long lastIndex(AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        return count == 0 ? NO_INDEX : request.getEntries(count - 1).getIndex();
    }
}
