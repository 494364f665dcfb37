package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Member;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.NetworkPartition;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Detects that the leader's process has exited, long before the election timeout: the operating
/// system closes its connections and refuses new ones.
///
/// A wrong detection raises no term. The follower only asks for pre-votes at once, and gets them
/// from members that detect the same. If the network drops packets instead, the election timeout
/// applies. Thread-safe.
final class DeadLeaderDetector {

    private static final int CONNECT_MILLIS_MAX = 200;

    /// The port may be closed a moment later than the connections.
    private static final int ATTEMPTS = 5;

    private static final long PAUSE_NANOS = 20_000_000;

    private final RaftServer.Division division;
    private final Predicate<RaftPeerId> isAbsent;

    /// @param isAbsent whether a member was connected to this one and no longer is
    DeadLeaderDetector(RaftServer.Division division, Predicate<RaftPeerId> isAbsent) {
        this.division = division;
        this.isAbsent = isAbsent;
    }

    /// Returns whether `member` is this follower's leader and its process has exited. May block
    /// briefly.
    boolean isDead(RaftPeerId member) {
        for (int attempt = 0;
                attempt < ATTEMPTS && isLeader(member) && isAbsent.test(member);
                attempt++) {
            if (isRefused(member)) {
                return true;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return false;
    }

    private boolean isLeader(RaftPeerId member) {
        var info = division.getInfo();
        return info.isFollower() && member.equals(info.getLeaderId());
    }

    private boolean isRefused(RaftPeerId member) {
        var peer = division.getRaftConf().getPeer(member);
        try {
            return peer != null
                    && BoundedCall.start(
                                    "the leader",
                                    () -> BoundedCall.mayHang(() -> isRefused(peer.getAddress())))
                            .await(Duration.ofMillis(CONNECT_MILLIS_MAX));
        } catch (IOException _) {
            return false;
        }
    }

    static boolean isRefused(String address) throws IOException {
        try (var socket = NetworkPartition.newSocket()) {
            socket.connect(Member.socketAddress(address), CONNECT_MILLIS_MAX);
            return false;
        } catch (ConnectException _) {
            return true;
        }
    }

    /// Turns a refused pre-vote into a granted one if the leader is dead. Ratis refuses all
    /// pre-votes shortly after it has heard from the leader.
    RequestVoteReplyProto reconsiderPreVote(
            RequestVoteRequestProto request, RequestVoteReplyProto answer) {
        var leader = division.getInfo().getLeaderId();
        var given = answer.getServerReply();
        boolean isFit =
                !given.getSuccess()
                        && !answer.getShouldShutdown()
                        && leader != null
                        && request.getCandidateTerm() >= answer.getTerm()
                        && hasAll(request, division.getRaftLog().getLastEntryTermIndex());
        return isFit && isDead(leader)
                ? answer.toBuilder().setServerReply(given.toBuilder().setSuccess(true)).build()
                : answer;
    }

    private static boolean hasAll(RequestVoteRequestProto candidate, @Nullable TermIndex last) {
        return last == null
                || TermIndex.valueOf(candidate.getCandidateLastEntry()).compareTo(last) >= 0;
    }
}
