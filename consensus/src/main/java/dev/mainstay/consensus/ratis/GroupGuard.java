package dev.mainstay.consensus.ratis;

import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/// Intercepts the Raft requests of other members, and corrects how Ratis handles them:
///
/// - A vote is durable before the response is sent. Ratis renames `raft-meta` without syncing the
///   directory, so a power loss could restore the previous vote. That would allow two leaders in
///   one term, and a wrong read index.
/// - A follower acknowledges only entries that it has ([AppendOrder]), and none to a leader of a
///   term before the one in which it has voted. Ratis checks the term before it appends, but not
///   afterwards.
/// - A deposed leader's install request does not restore an older configuration. Ratis takes over
///   the configuration before it checks the term.
/// - Concurrent install requests and the apply thread do not write the configuration file at the
///   same time, and no install begins while entries wait for the disk.
/// - A member reports that its checkpoint fetches keep failing. Ratis would report progress.
/// - A follower accepts no more entries than it can apply ([Backlog]). Ratis would keep any amount
///   in memory.
/// - A replica or a promoted replica takes the role that its newest configuration gives it
///   ([ReplicaRole]).
///
/// Thread-safe.
final class GroupGuard implements PeerRequests {

    /// The response of a member whose fetches keep failing. Ratis has no code for that, and uses
    /// this one only when it transfers snapshots itself.
    static final InstallSnapshotResult FETCH_FAILS = InstallSnapshotResult.SNAPSHOT_EXPIRED;

    private static final Duration APPLY_TIMEOUT = Duration.ofMillis(500);

    private final PeerRequests ratis;
    private final RaftServer.Division division;
    private final MainstayRpc.Hooks hooks;
    private final DeadLeaderDetector dead;
    private final Candidacy candidacy;
    private final Backlog backlog;
    private final ReplicaRole role;
    private final AppendCompletions completions;
    private final AppendOrder appends = new AppendOrder(this::appendInOrder);

    /// Held while an install request is handled.
    private final Object installing = new Object();

    /// Held while a vote is cast, and while the term is checked after an append.
    private final Object voting = new Object();

    GroupGuard(
            PeerRequests ratis,
            RaftServer.Division division,
            MainstayRpc.Hooks hooks,
            DeadLeaderDetector dead) {
        this.dead = dead;
        this.ratis = ratis;
        this.division = division;
        this.hooks = hooks;
        this.candidacy = new Candidacy(division, hooks);
        this.role = new ReplicaRole(division);
        this.completions = AppendCompletions.install(division);
        this.backlog =
                new Backlog(
                        division.getInfo()::getLastAppliedIndex,
                        () -> division.getRaftLog().getLastCommittedIndex());
    }

    // --- entries

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        // The commit index in the request itself is capped at the entries that the follower will
        // have.
        request.getCommitInfosList().forEach(info -> hooks.committed(info.getCommitIndex()));
        if (request.getEntriesCount() > 0 || isNew(request.getLeaderTerm())) {
            hooks.makeRoom();
        }
        var answer =
                request.getEntriesCount() == 0
                        ? completions.heartbeat(() -> appends.append(request))
                        : completions.entries(
                                () -> appends.append(request),
                                hasTime ->
                                        ApplyBridge.of(division)
                                                .preload(request.getEntriesList(), hasTime));
        return answer.thenApply(reply -> ApplyBridge.of(division).report().addTo(reply));
    }

    private boolean isNew(long term) {
        return term > division.getInfo().getCurrentTerm();
    }

    private CompletableFuture<AppendEntriesReplyProto> appendInOrder(
            AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return ratis.append(request);
        }
        return backlog.admit(request)
                .thenCompose(_ -> deliver(request))
                .thenApply(answer -> confirmed(request, answer));
    }

    private CompletableFuture<AppendEntriesReplyProto> deliver(AppendEntriesRequestProto request) {
        try {
            var answer = ratis.append(request);
            // A configuration in the request is now in force, even if it is not yet on disk.
            role.follow();
            return answer;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Withdraws the acknowledgement if the term rose during the append, because a candidate that
    /// got this member's vote may lack the entries. Later candidates are compared with a log that
    /// has them.
    private AppendEntriesReplyProto confirmed(
            AppendEntriesRequestProto request, AppendEntriesReplyProto answer) {
        long term;
        synchronized (voting) {
            term = division.getInfo().getCurrentTerm();
        }
        return answer.getResult() != AppendResult.SUCCESS || term <= request.getLeaderTerm()
                ? answer
                : answer.toBuilder()
                        .setResult(AppendResult.NOT_LEADER)
                        .setTerm(term)
                        .setMatchIndex(-1)
                        .build();
    }

    // --- votes

    void disconnected(RaftPeerId member) {
        var _ =
                BoundedCall.start(
                        "the leader",
                        () -> {
                            if (dead.isDead(member)) {
                                hooks.leaderDied(RatisTypes.memberId(member));
                            }
                            return true;
                        });
    }

    @Override
    public RequestVoteReplyProto campaign(
            RequestVoteRequestProto request, Callable<RequestVoteReplyProto> send)
            throws IOException {
        return candidacy.request(request, send);
    }

    @Override
    public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        if (!isBinding(request)) {
            if (goesFirst(request) || candidacy.isAheadOf(request)) {
                throw new IOException("this member campaigns as well, and goes first");
            }
            var answer = dead.reconsiderPreVote(request, ratis.vote(request));
            if (answer.getServerReply().getSuccess()) {
                candidacy.preVoteGranted();
            }
            return answer;
        }
        hooks.makeRoom();
        var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        if (isNew(request.getCandidateTerm())
                && division.getRaftConf().getPeer(candidate) != null) {
            hooks.voting(request.getCandidateTerm(), candidate.toString());
        }
        RequestVoteReplyProto reply;
        synchronized (voting) {
            reply = ratis.vote(request);
        }
        hooks.voted();
        return reply;
    }

    /// Returns whether this candidate takes precedence over another. Two simultaneous candidates
    /// would split the vote, so of two with equal logs one yields during the pre-vote, before any
    /// term rises.
    private boolean goesFirst(RequestVoteRequestProto other) {
        // A candidate with an apply backlog or a slow disk yields to others.
        return division.getInfo().isCandidate()
                && canStillWin(division.getInfo().getRoleInfoProto(), electionTimeout())
                && candidacy.isAsking()
                && isFirst(
                        division.getMemberId().getPeerId().toString(),
                        division.getRaftLog().getLastEntryTermIndex(),
                        other);
    }

    private TimeDuration electionTimeout() {
        return RaftServerConfigKeys.Rpc.timeoutMax(division.getRaftServer().getProperties());
    }

    /// Returns whether a candidate may still win. A member that reaches nobody stays a candidate
    /// indefinitely, and must not block the candidates that reach it.
    static boolean canStillWin(RoleInfoProto candidate, TimeDuration electionTimeout) {
        // One timeout for the pre-vote, and one for the vote.
        return candidate.getRoleElapsedTimeMs() < 2 * electionTimeout.toLong(TimeUnit.MILLISECONDS);
    }

    /// Breaks the tie by member name, as [RatisServer#turn] does.
    static boolean isFirst(String self, @Nullable TermIndex last, RequestVoteRequestProto other) {
        return TermIndex.valueOf(other.getCandidateLastEntry()).equals(last)
                && self.compareTo(other.getServerRequest().getRequestorId().toStringUtf8()) < 0;
    }

    /// Returns false for a pre-vote, which promises nothing and needs no durable vote. The vote
    /// file may be damaged then by a write on a full disk; the next real vote rewrites it.
    static boolean isBinding(RequestVoteRequestProto vote) {
        return !vote.getPreVote();
    }

    // --- installs

    @Override
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
            throws IOException {
        if (isNew(request.getLeaderTerm())) {
            hooks.makeRoom();
        }
        // An install clears the log's write queue. A pending append would never complete, and would
        // block all later ones.
        return appends.between(() -> installAlone(request));
    }

    private InstallSnapshotReplyProto installAlone(InstallSnapshotRequestProto request)
            throws IOException {
        synchronized (installing) {
            var asked = withoutOlderConfiguration(known(), request);
            if (asked.hasLastRaftConfigurationLogEntryProto()) {
                // The apply thread writes configurations through the same temporary file. It will
                // catch up, since a member that needs a checkpoint receives no new entries.
                ApplyLag.await(() -> ApplyLag.isNone(division), APPLY_TIMEOUT);
                if (!ApplyLag.isNone(division)) {
                    throw new IOException("it still applies the entries that it has");
                }
            }
            var answer = ratis.install(asked);
            return answer.getResult() == InstallSnapshotResult.IN_PROGRESS && hooks.isFetchFailing()
                    ? answer.toBuilder().setResult(FETCH_FAILS).build()
                    : answer;
        }
    }

    @Override
    public void awaitWrites() {
        for (var lock : List.of(installing, voting, division)) {
            synchronized (lock) {
                // Each writer holds one of these locks until its file is in place.
            }
        }
    }

    /// The local state that an install request is checked against.
    record Known(long term, long committed, long configuration) {}

    private Known known() {
        return new Known(
                division.getInfo().getCurrentTerm(),
                division.getRaftLog().getLastCommittedIndex(),
                division.getRaftConf().getLogEntryIndex());
    }

    /// Strips the request's configuration if it is stale. A newer but uncommitted local
    /// configuration yields to the current leader's.
    static InstallSnapshotRequestProto withoutOlderConfiguration(
            Known known, InstallSnapshotRequestProto request) {
        // A deposed leader's configuration may never have been committed, whatever its index.
        boolean isDeposed = request.getLeaderTerm() < known.term;
        boolean isOlder =
                known.configuration <= known.committed
                        && request.getLastRaftConfigurationLogEntryProto().getIndex()
                                < known.configuration;
        return request.hasLastRaftConfigurationLogEntryProto() && (isDeposed || isOlder)
                ? request.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : request;
    }
}
