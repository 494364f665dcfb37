package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Peers.Fitness;
import dev.mainstay.consensus.Standing.Grade;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes leadership on from a newly elected leader with a large apply backlog, as soon as a voter
/// that has applied more has caught up with its log.
///
/// A restarted member receives new entries at once, but needs seconds to apply the old ones. If the
/// leader dies then, the restarted member may have one entry more than the others. Only it can be
/// elected, and nobody could write until it has applied its backlog.
///
/// A leader in bad condition that is not ready after an election timeout passes on too. With a slow
/// disk it would need several further syncs, only to hand over then.
///
/// Ratis transfers leadership only from a ready leader, so this class performs the last step of a
/// transfer itself: it tells the successor to start an election. That is an ordinary election, so
/// safety is not affected. Thread-safe.
final class InterimLeader {

    private static final Logger LOG = LoggerFactory.getLogger(InterimLeader.class);

    /// Checks per election timeout.
    private static final int CHECKS = 10;

    private static final Duration POLL = Duration.ofMillis(10);

    /// A successor's backlog must be smaller than the leader's by at least this factor.
    private static final int PART = 4;

    /// The call id by which a successor recognizes this class's request. Ratis' own requests have
    /// 0.
    private static final long CALL = 1;

    private final GroupChanges.Followers followers;
    private final Function<Member, Fitness> fitness;
    private final Duration electionTimeout;

    /// Written by the thread that offers leadership, read by proposers.
    private volatile Deadline offeringUntil = Deadline.now();

    /// @param fitness asks another member for its fitness; may block briefly
    InterimLeader(
            GroupChanges.Followers followers,
            Function<Member, Fitness> fitness,
            Duration electionTimeout) {
        this.followers = followers;
        this.fitness = fitness;
        this.electionTimeout = electionTimeout;
    }

    /// Returns whether proposals must be refused, since the successor would lack them and lose its
    /// election.
    boolean isOffering() {
        return !offeringUntil.hasPassed();
    }

    /// Looks for a better leader until this member is ready or no longer leads. Blocks.
    ///
    /// @param isChosen whether the previous leader or an operator has chosen this member, which
    ///   then has an election timeout to become ready
    void lead(RatisServer server, boolean isChosen) throws InterruptedException {
        var grace = Deadline.in(electionTimeout);
        long term = server.term();
        var pace = new ApplyRate(server);
        while (isPreparing(server, term)) {
            Thread.sleep(electionTimeout.dividedBy(CHECKS));
            var grade = server.standing(RatisTypes.memberId(server.peerId)).grade();
            boolean isUnfit = grace.hasPassed() && grade != Grade.GOOD;
            BooleanSupplier isDue =
                    () -> (pace.takesLong() && (!isChosen || grace.hasPassed())) || isUnfit;
            var successor =
                    isPreparing(server, term) && isDue.getAsBoolean()
                            ? findSuccessor(server, isUnfit)
                            : null;
            // Check again, because the other members may have been slow to respond.
            if (successor != null && isDue.getAsBoolean()) {
                passOn(server, term, successor);
            }
        }
    }

    /// Measures how fast committed entries are applied.
    private final class ApplyRate {

        private final RatisServer server;
        private long began = System.nanoTime();
        private long first;

        ApplyRate(RatisServer server) {
            this.server = server;
            this.first = server.division().getInfo().getLastAppliedIndex();
        }

        boolean takesLong() {
            long applied = server.division().getInfo().getLastAppliedIndex();
            long left = server.division().getRaftLog().getLastCommittedIndex() - applied;
            if (left <= 0) {
                // Time spent waiting for a majority says nothing about the apply rate.
                began = System.nanoTime();
                first = applied;
                return false;
            }
            var spent = Duration.ofNanos(System.nanoTime() - began);
            return InterimLeader.takesLong(left, applied - first, spent, electionTimeout);
        }
    }

    /// Offers leadership and waits for half a timeout at most, since a heartbeat in flight may end
    /// the successor's candidacy.
    private void passOn(RatisServer server, long term, RaftPeerId successor)
            throws InterruptedException {
        offeringUntil = Deadline.in(electionTimeout.dividedBy(2));
        try {
            if (isPreparing(server, term) && offer(server, successor)) {
                LOG.info("this member needs long to become ready: {} is to lead", successor);
                var _ = offeringUntil.await(POLL, () -> server.term() != term);
            }
        } finally {
            offeringUntil = Deadline.now();
        }
    }

    private static boolean isPreparing(RatisServer server, long term) {
        var info = server.division().getInfo();
        return !server.isClosing()
                && server.isRunning()
                && info.isLeader()
                && !info.isLeaderReady()
                && server.term() == term;
    }

    /// Returns whether applying `left` entries at the rate so far takes longer than another
    /// election.
    static boolean takesLong(long left, long done, Duration spent, Duration electionTimeout) {
        var needed = spent.multipliedBy(left).dividedBy(done + 1);
        return needed.compareTo(electionTimeout.dividedBy(2)) > 0;
    }

    /// Returns the voter that ranks highest among those that have the whole log and have applied
    /// far more than this member; else null. If this member `isUnfit`, a good voter need only have
    /// applied as much.
    private @Nullable RaftPeerId findSuccessor(RatisServer server, boolean isUnfit) {
        if (MemberLists.isAnyPreferred(server.voters())) {
            // This member would not vote for a successor of lower priority.
            return null;
        }
        long last = server.lastIndex();
        for (var standing : Successors.rank(server, followers)) {
            var member = server.membership().find(standing.member()).orElse(null);
            if (member != null && hasAll(member, last)) {
                var said = fitness.apply(member);
                long left = last - server.division().getInfo().getLastAppliedIndex();
                int part = isUnfit && standing.grade() == Grade.GOOD ? 1 : PART;
                if (left > 0
                        && said.applied() >= 0
                        && !said.isDiskFull()
                        && (last - said.applied()) * part <= left) {
                    return RatisTypes.peerId(member.id());
                }
            }
        }
        return null;
    }

    private boolean hasAll(Member member, long last) {
        return followers.matchIndex(member.id()).value() >= last
                && followers.silentMillis(member.id()) < electionTimeout.toMillis();
    }

    /// Decodes an election request, whether this class or Ratis sent it. A leader's last entry has
    /// the leader's term.
    static LeadershipOffer read(StartLeaderElectionRequestProto request) {
        return new LeadershipOffer(
                request.getLeaderLastEntry().getTerm() + 1,
                request.getServerRequest().getCallId() == CALL);
    }

    /// Tells the successor to start an election, and returns whether it did.
    private static boolean offer(RatisServer server, RaftPeerId successor) {
        var request =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(
                                RaftRpcRequestProto.newBuilder()
                                        .setRequestorId(server.peerId.toByteString())
                                        .setReplyId(successor.toByteString())
                                        .setCallId(CALL)
                                        .setRaftGroupId(
                                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                                        server.groupId)));
        try {
            var last = server.division().getRaftLog().getLastEntryTermIndex();
            var answer =
                    server.server()
                            .getServerRpc()
                            .startLeaderElection(
                                    request.setLeaderLastEntry(last.toProto()).build());
            return answer.getServerReply().getSuccess();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("{} was not told to stand for election", successor, e);
            return false;
        }
    }
}
