package dev.mainstay.consensus.ratis;

import java.io.IOException;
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

/// Stands before Ratis where the other members of one group ask, and puts right what Ratis does
/// wrong when it answers:
///
/// - A vote is durable before it is answered: Ratis renames `raft-meta` and never syncs the
///   directory, so after a power loss the previous vote could come back (and with it two leaders of
///   one term, and a read index that lies).
/// - A follower confirms only what it has ([AppendOrder]), and nothing to a leader of an earlier
///   term than that in which it has voted: Ratis looks at the term before it appends, not after.
/// - A leader that was deposed does not bring its older configuration back by asking for an
///   install: Ratis takes it over before it looks at the term. And two who ask at once, or one who
///   asks while entries are applied, do not write the configuration's file at once. Nor does an
///   install begin while entries are on their way to the disk.
/// - A member whose fetches of a checkpoint keep failing says so: Ratis calls that progress.
/// - A follower takes no more than it can apply ([Backlog]): Ratis keeps it in its memory, however
///   much it is.
/// - A replica, and a voter that was one, plays the part that its newest configuration gives it
///   ([ReplicaRole]).
///
/// Any thread.
final class GroupGuard implements PeerRequests {

    /// The answer of a member whose fetches keep failing. Ratis has no word for that, and uses this
    /// one only where it sends checkpoints itself.
    static final InstallSnapshotResult FETCH_FAILS = InstallSnapshotResult.SNAPSHOT_EXPIRED;

    private static final long APPLIED_NANOS_MAX = 500_000_000;

    private final PeerRequests ratis;
    private final RaftServer.Division division;
    private final MainstayRpc.Hooks hooks;
    private final DeadLeaderDetector dead;
    private final Backlog backlog;
    private final ReplicaRole role;
    private final AppendOrder appends = new AppendOrder(this::appendInOrder);

    /// Held while a checkpoint is asked for.
    private final Object installing = new Object();

    /// Held while a vote is given, and while it is looked whether one was.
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
        this.role = new ReplicaRole(division);
        this.backlog =
                new Backlog(
                        division.getInfo()::getLastAppliedIndex,
                        () -> division.getRaftLog().getLastCommittedIndex());
    }

    // --- entries

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        // Of itself a leader tells no more than the follower will have then.
        request.getCommitInfosList().forEach(info -> hooks.committed(info.getCommitIndex()));
        if (request.getEntriesCount() > 0 || isNew(request.getLeaderTerm())) {
            hooks.makeRoom();
        }
        return appends.append(request);
    }

    private boolean isNew(long term) {
        return term > division.getInfo().getCurrentTerm();
    }

    private CompletableFuture<AppendEntriesReplyProto> appendInOrder(
            AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return ratis.append(request);
        }
        return backlog.take(request)
                .thenCompose(_ -> given(request))
                .thenApply(answer -> confirmed(request, answer));
    }

    private CompletableFuture<AppendEntriesReplyProto> given(AppendEntriesRequestProto request) {
        try {
            var answer = ratis.append(request);
            // What the request says of the members is in force by now, on disk or not.
            role.follow();
            return answer;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// A candidate that was voted for meanwhile may lack these entries: then they are not
    /// confirmed. One that asks from now on is compared with a log that has them.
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

    void hungUp(RaftPeerId member) {
        var _ =
                UninterruptibleTask.start(() -> {
                    if (dead.isDead(member)) {
                        hooks.leaderDied(RaftNames.memberId(member));
                    }
                    return true;
                });
    }

    @Override
    public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        if (!isBinding(request)) {
            if (goesFirst(request)) {
                throw new IOException("this member campaigns as well, and goes first");
            }
            return dead.judge(request, ratis.vote(request));
        }
        hooks.makeRoom();
        RequestVoteReplyProto reply;
        synchronized (voting) {
            reply = ratis.vote(request);
        }
        hooks.voted();
        return reply;
    }

    /// Two that campaign at once would take each other's votes, and the group would wait for
    /// another election. So of two with the same log one gives way, before it has a new term.
    private boolean goesFirst(RequestVoteRequestProto other) {
        // One that has something to apply lets others go first.
        return division.getInfo().isCandidate()
                && isPromising(division.getInfo().getRoleInfoProto(), electionTimeout())
                && ApplyLag.isNone(division)
                && isFirst(
                        division.getMemberId().getPeerId().toString(),
                        division.getRaftLog().getLastEntryTermIndex(),
                        other);
    }

    private TimeDuration electionTimeout() {
        return RaftServerConfigKeys.Rpc.timeoutMax(division.getRaftServer().getProperties());
    }

    /// Whether a candidate may still win. It stays one for as long as it reaches nobody: then only
    /// those can lead that reach it.
    static boolean isPromising(RoleInfoProto candidate, TimeDuration electionTimeout) {
        // One to hear whether it would be voted for, and one for the votes.
        return candidate.getRoleElapsedTimeMs() < 2 * electionTimeout.toLong(TimeUnit.MILLISECONDS);
    }

    /// The order is that of the names, as in [RatisServer#turn].
    static boolean isFirst(String self, @Nullable TermIndex last, RequestVoteRequestProto other) {
        return TermIndex.valueOf(other.getCandidateLastEntry()).equals(last)
                && self.compareTo(other.getServerRequest().getRequestorId().toStringUtf8()) < 0;
    }

    /// An answer to a pre-vote promises nothing. The vote's file may be damaged then, by a write
    /// that met a full disk, and is written anew with the next vote.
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
        // An install empties the queue to the disk: what waits there would never be answered, and
        // no later entry taken.
        return appends.between(() -> installAlone(request));
    }

    private InstallSnapshotReplyProto installAlone(InstallSnapshotRequestProto request)
            throws IOException {
        synchronized (installing) {
            var asked = withoutOlderConfiguration(known(), request);
            if (asked.hasLastRaftConfigurationLogEntryProto()) {
                // The apply thread writes configurations into the same file, through the same
                // temporary one. A moment is enough: nothing new comes to a member that is asked to
                // install.
                ApplyLag.await(() -> ApplyLag.isNone(division), APPLIED_NANOS_MAX);
            }
            var answer = ratis.install(asked);
            return answer.getResult() == InstallSnapshotResult.IN_PROGRESS && hooks.isFetchFailing()
                    ? answer.toBuilder().setResult(FETCH_FAILS).build()
                    : answer;
        }
    }

    /// What a member knows that is asked to install.
    record Known(long term, long committed, long configuration) {}

    private Known known() {
        return new Known(
                division.getInfo().getCurrentTerm(),
                division.getRaftLog().getLastCommittedIndex(),
                division.getRaftConf().getLogEntryIndex());
    }

    /// A newer one that never was committed gives way to any that the present leader brings.
    static InstallSnapshotRequestProto withoutOlderConfiguration(
            Known known, InstallSnapshotRequestProto request) {
        // One that a deposed leader brings may never have been committed, whatever its index.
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
