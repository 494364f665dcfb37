package dev.mainstay.consensus.ratis;

import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Requests votes, and decides how long this member waits for them. Thread-safe.
///
/// The goal: an election ends however slow the voters' disks are. With a fixed timeout every vote
/// can come too late, and each new term gives the disks more to write. So:
///
/// - A candidate that nobody has refused waits for several timeouts. The wait doubles after each
///   round that ended while a voter was still at work.
/// - Meanwhile it repeats its request to the other voters. That keeps those who have voted from
///   campaigning, as a leader's heartbeat does, and it reaches a voter that has just returned.
/// - It refuses the pre-votes of its rivals.
///
/// All of this only delays, repeats or drops messages, which Raft's safety allows.
final class Candidacy {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final int DOUBLINGS_MAX = 5;

    /// A pre-vote needs no disk, so it has as long as a [MemberConnection] bears silence.
    private static final Duration PRE_VOTE_WAIT_MIN = Duration.ofSeconds(4);

    /// A member whose syncs take this long lets others campaign first.
    private static final long SLOW_SYNC_MILLIS = 100;

    private final RaftServer.Division division;
    private final MainstayRpc.Hooks hooks;
    private final Duration timeout;

    /// The newest round. Guarded by `this`.
    private @Nullable Round newest;

    Candidacy(RaftServer.Division division, MainstayRpc.Hooks hooks) {
        this.division = division;
        this.hooks = hooks;
        var longest = RaftServerConfigKeys.Rpc.timeoutMax(division.getRaftServer().getProperties());
        timeout = Duration.ofMillis(longest.toLong(TimeUnit.MILLISECONDS));
    }

    /// One request to every voter, for pre-votes or for votes.
    private final class Round {
        final long term;
        final boolean isBinding;

        /// How many binding rounds in a row have ended with a late vote before this round.
        final int lateRounds;

        final long beganNanos = System.nanoTime();
        final long syncMillis = hooks.syncMillis();

        /// The voters that were asked. Guarded by the enclosing object.
        final Set<String> asked = new HashSet<>();

        /// The votes that are on their way, this member's own included.
        final AtomicInteger awaited = new AtomicInteger();

        /// Written by the thread of each request, as are the next two fields.
        volatile boolean isRefused;

        volatile boolean isLate;
        volatile boolean isAsking;

        /// Whether this member gave its pre-vote away before it asked. Written by the port's
        /// threads.
        volatile boolean hasYielded;

        Round(RequestVoteRequestProto request, @Nullable Round before) {
            term = request.getCandidateTerm();
            isBinding = !request.getPreVote();
            lateRounds = before == null || hasHadLeaderSince(before) ? 0 : before.lateRoundsAfter();
        }

        int lateRoundsAfter() {
            return Math.min(DOUBLINGS_MAX, lateRounds + (isBinding && isLate ? 1 : 0));
        }

        boolean isAbandoned() {
            var info = division.getInfo();
            return !info.isAlive() || !info.isCandidate() || info.getCurrentTerm() != term;
        }

        boolean hasExpired() {
            // A refusal may mean a split vote, which only another round resolves.
            long nanos = timeout.toNanos() * (isRefused ? 1 : 4);
            if (isBinding) {
                // The voters' disks may be as slow as this member's.
                nanos = (nanos << lateRounds) + TimeUnit.MILLISECONDS.toNanos(2 * syncMillis);
            } else if (!isRefused) {
                nanos = Math.max(nanos / 2, PRE_VOTE_WAIT_MIN.toNanos());
            }
            return System.nanoTime() - beganNanos > Math.min(nanos, WAIT_MAX.toNanos());
        }

        /// Pauses, and returns whether this member may lead this term but sends no heartbeats yet.
        /// A member that wins for the first time loads classes before its first heartbeat.
        boolean awaitReminder() throws InterruptedException {
            Thread.sleep(timeout.dividedBy(4));
            var info = division.getInfo();
            boolean isTakingOffice =
                    info.isLeader() && info.getLeaderId() == null && info.getCurrentTerm() == term;
            return (isTakingOffice || !isAbandoned()) && !hasExpired();
        }

        /// Pauses like a leader between heartbeats, and returns whether a vote is still awaited.
        boolean awaitRepetition() throws InterruptedException {
            // The other requests of this round may not have begun yet.
            Thread.sleep(POLL);
            return !Deadline.in(timeout.dividedBy(4))
                    .await(POLL, () -> awaited.get() == 0 || isAbandoned() || hasExpired());
        }
    }

    private boolean hasHadLeaderSince(Round round) {
        var last = division.getRaftLog().getLastEntryTermIndex();
        return last != null && last.getTerm() >= round.term + (round.isBinding ? 0 : 1);
    }

    private synchronized Round roundOf(RequestVoteRequestProto request) {
        var voter = request.getServerRequest().getReplyId().toStringUtf8();
        var round = newest;
        if (round == null
                || round.term != request.getCandidateTerm()
                || round.isBinding == request.getPreVote()
                || round.asked.contains(voter)) {
            round = new Round(request, round);
            if (!round.isAbandoned()) {
                newest = round;
            }
        }
        round.asked.add(voter);
        return round;
    }

    /// Returns one voter's response. Fails as soon as this member is no candidate any more, because
    /// Ratis answers no other candidate and no leader until this call has ended.
    ///
    /// @param send sends the request once, and waits for the response
    RequestVoteReplyProto request(
            RequestVoteRequestProto request, Callable<RequestVoteReplyProto> send)
            throws IOException {
        CandidateTimeout.endFirstElection(division);
        var round = roundOf(request);
        try {
            if (round.isBinding) {
                return requestVote(round, send);
            }
            hooks.preVoting();
            letOthersGoFirst(round);
            round.isAsking = true;
            if (round.hasYielded) {
                throw new IOException("another candidate goes first");
            }
            return ask(round, send);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the election is over");
        }
    }

    /// Delays the pre-vote of a member with an apply backlog or a slow disk. A leader serves nobody
    /// until it has applied all committed entries, which takes a restarted member seconds.
    private void letOthersGoFirst(Round round) throws InterruptedException {
        var _ = Deadline.in(timeout.dividedBy(2)).await(POLL, () -> round.isAbandoned() || isFit());
    }

    /// Returns whether this candidate asks for votes: it neither lets others go first, nor has it
    /// just been refused.
    boolean isAsking() {
        var round = newest();
        if (round != null && round.isRefused && !round.hasExpired()) {
            return false;
        }
        return isFit()
                || (round != null
                        && round.isAsking
                        && !round.hasYielded
                        && ApplyLag.isNone(division));
    }

    /// Reports a pre-vote for a rival, which ends a candidacy that has not asked anybody yet.
    void preVoteGranted() {
        var round = newest();
        if (round != null && !round.isAsking) {
            round.hasYielded = true;
        }
    }

    private synchronized @Nullable Round newest() {
        return newest;
    }

    /// Returns whether this member could serve at once as the leader.
    private boolean isFit() {
        return ApplyLag.isNone(division) && hooks.syncMillis() < SLOW_SYNC_MILLIS;
    }

    private RequestVoteReplyProto requestVote(Round round, Callable<RequestVoteReplyProto> send)
            throws IOException, InterruptedException {
        // The own vote must be on disk before this member leads.
        var own =
                start(
                        round,
                        () -> {
                            hooks.voted();
                            return true;
                        });
        var vote = askUntilAnswered(round, send);
        if (vote.getServerReply().getSuccess()) {
            var _ = BoundedCall.start("a voter", () -> repeat(round, send));
            var _ = await(round, own);
        }
        return vote;
    }

    private RequestVoteReplyProto askUntilAnswered(
            Round round, Callable<RequestVoteReplyProto> send)
            throws IOException, InterruptedException {
        while (true) {
            try {
                return ask(round, send);
            } catch (IOException e) {
                if (!round.awaitRepetition()) {
                    throw e;
                }
            }
        }
    }

    private static boolean repeat(Round round, Callable<RequestVoteReplyProto> send)
            throws Exception {
        while (round.awaitReminder()) {
            var _ = send.call();
        }
        return true;
    }

    private static RequestVoteReplyProto ask(Round round, Callable<RequestVoteReplyProto> send)
            throws IOException, InterruptedException {
        checkCampaigning(round);
        var answer = await(round, start(round, send));
        if (!answer.getServerReply().getSuccess()) {
            round.isRefused = true;
        }
        return answer;
    }

    private static <T> CompletableFuture<T> start(Round round, Callable<T> work) {
        round.awaited.incrementAndGet();
        return BoundedCall.start("a voter", work)
                .whenComplete((_, _) -> round.awaited.decrementAndGet());
    }

    private static <T> T await(Round round, CompletableFuture<T> work)
            throws IOException, InterruptedException {
        while (true) {
            try {
                return work.get(POLL.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                throw new IOException(String.valueOf(e.getCause()), e);
            } catch (TimeoutException e) {
                checkCampaigning(round);
                if (round.hasExpired()) {
                    round.isLate = true;
                    throw new IOException("the vote is late", e);
                }
            }
        }
    }

    private static void checkCampaigning(Round round) throws IOException {
        if (round.isAbandoned()) {
            throw new IOException("this member campaigns no more");
        }
    }

    /// Returns whether this member has raised its term and may still win, while the rival's log is
    /// no longer than its own.
    boolean isAheadOf(RequestVoteRequestProto rival) {
        var round = newest();
        var info = division.getInfo();
        if (round == null || round.isRefused || !info.isCandidate()) {
            return false;
        }
        var last = division.getRaftLog().getLastEntryTermIndex();
        // Between its two rounds a candidate writes the new term.
        return info.getCurrentTerm() == round.term + (round.isBinding ? 0 : 1)
                && last != null
                && last.getTerm() < info.getCurrentTerm()
                && TermIndex.valueOf(rival.getCandidateLastEntry()).compareTo(last) <= 0;
    }
}
