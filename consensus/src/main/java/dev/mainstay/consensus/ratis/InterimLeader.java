package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Peers.Fitness;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A leader that was elected for its log, and has much of it still to apply, leads only until a
/// voter that has applied more has that log too.
///
/// A member that has just been started gets new entries at once, and applies the old ones for
/// seconds. If the leader dies then, it may have one entry more than the others: nobody else can be
/// elected, and nobody could write until it is through.
///
/// Ratis hands over only from a leader that is ready, so its last step is taken here: the heir is
/// told to stand for election. That is an election like any other, and decides nothing but who
/// leads. Any thread.
final class InterimLeader {

    private static final Logger LOG = LoggerFactory.getLogger(InterimLeader.class);

    /// Within an election timeout.
    private static final int LOOKS = 10;

    private static final long LOOK_MILLIS = 10;

    /// An heir has no more than this part of the leader's work left.
    private static final int PART = 4;

    /// The number of the call, by which an heir knows who asks. Ratis leaves it at 0.
    private static final long CALL = 1;

    private final GroupChanges.Followers followers;
    private final Function<Member, Fitness> fitness;
    private final Duration electionTimeout;

    /// Written by whoever offers; read by proposers.
    private volatile long offeringUntil = System.nanoTime();

    /// @param fitness what another member says of itself; may block for a moment
    InterimLeader(
            GroupChanges.Followers followers,
            Function<Member, Fitness> fitness,
            Duration electionTimeout) {
        this.followers = followers;
        this.fitness = fitness;
        this.electionTimeout = electionTimeout;
    }

    /// Whether no command may be taken, since the heir would lack it and lose its election.
    boolean isOffering() {
        return System.nanoTime() - offeringUntil < 0;
    }

    /// Blocks until this member is ready, or leads no more.
    void lead(RatisServer server) throws InterruptedException {
        long term = server.term();
        var pace = new Pace(server);
        while (isPreparing(server, term)) {
            Thread.sleep(electionTimeout.dividedBy(LOOKS));
            var heir = isPreparing(server, term) && pace.takesLong() ? heir(server) : null;
            // Once more: the others may have taken their time to answer.
            if (heir != null && pace.takesLong()) {
                passOn(server, term, heir);
            }
        }
    }

    /// How fast the state takes what is committed.
    private final class Pace {

        private final RatisServer server;
        private long began = System.nanoTime();
        private long first;

        Pace(RatisServer server) {
            this.server = server;
            this.first = server.division().getInfo().getLastAppliedIndex();
        }

        boolean takesLong() {
            long applied = server.division().getInfo().getLastAppliedIndex();
            long left = server.division().getRaftLog().getLastCommittedIndex() - applied;
            if (left <= 0) {
                // The wait for a majority says nothing of it.
                began = System.nanoTime();
                first = applied;
                return false;
            }
            var spent = Duration.ofNanos(System.nanoTime() - began);
            return InterimLeader.takesLong(left, applied - first, spent, electionTimeout);
        }
    }

    /// Waits for half a timeout at most: a heartbeat that was on its way may end the candidacy.
    private void passOn(RatisServer server, long term, RaftPeerId heir)
            throws InterruptedException {
        offeringUntil = System.nanoTime() + electionTimeout.dividedBy(2).toNanos();
        try {
            if (isPreparing(server, term) && offer(server, heir)) {
                LOG.info("much of the log is still to be applied here: {} is to lead", heir);
                while (server.term() == term && isOffering()) {
                    Thread.sleep(LOOK_MILLIS);
                }
            }
        } finally {
            offeringUntil = System.nanoTime();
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

    /// Whether `left` entries take longer than another election, at the pace so far.
    static boolean takesLong(long left, long done, Duration spent, Duration electionTimeout) {
        var needed = spent.multipliedBy(left).dividedBy(done + 1);
        return needed.compareTo(electionTimeout.dividedBy(2)) > 0;
    }

    /// The voter that has applied most, of those that have the whole log and are far ahead.
    private @Nullable RaftPeerId heir(RatisServer server) {
        if (MemberLists.isAnyPreferred(server.voters())) {
            // One of a lower priority would get no vote from this member.
            return null;
        }
        long last = server.lastIndex();
        RaftPeerId heir = null;
        long most = Fitness.UNKNOWN.applied();
        for (var voter : server.voters()) {
            var member = RaftNames.member(voter);
            if (!voter.getId().equals(server.peerId) && hasAll(member, last)) {
                var said = fitness.apply(member);
                if (!said.isDiskFull() && said.applied() > most) {
                    heir = voter.getId();
                    most = said.applied();
                }
            }
        }
        long left = last - server.division().getInfo().getLastAppliedIndex();
        return left > 0 && (last - most) * PART <= left ? heir : null;
    }

    private boolean hasAll(Member member, long last) {
        return followers.matchIndex(member.id()).value() >= last
                && followers.silentMillis(member.id()) < electionTimeout.toMillis();
    }

    /// What a request says, be it of this class or of Ratis. A leader's last entry is of its term.
    static LeadershipOffer read(StartLeaderElectionRequestProto request) {
        return new LeadershipOffer(
                request.getLeaderLastEntry().getTerm() + 1,
                request.getServerRequest().getCallId() == CALL);
    }

    /// Whether the heir stands for election now.
    private static boolean offer(RatisServer server, RaftPeerId heir) {
        var request =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(
                                RaftRpcRequestProto.newBuilder()
                                        .setRequestorId(server.peerId.toByteString())
                                        .setReplyId(heir.toByteString())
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
            LOG.debug("{} was not told to stand for election", heir, e);
            return false;
        }
    }
}
