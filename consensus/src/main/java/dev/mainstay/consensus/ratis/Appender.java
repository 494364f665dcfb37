package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.PeerEncryption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a leader's log to one follower, on a thread of its own: one request, and the next when it
/// is answered. Only what is confirmed counts as sent, so nothing is lost with a connection.
///
/// Heartbeats have another thread and another connection: entries may wait for the follower's disk,
/// and the leader stays in office meanwhile.
final class Appender extends LogAppenderBase {

    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

    /// A commit waits so long for an entry to travel with.
    private static final long HOLD_MILLIS = 5;

    private static final long RETRY_MILLIS_MAX = 50;
    private static final long INSTALL_MILLIS = 100;
    private static final long LOCK_MILLIS_MAX = 1_000;
    private static final long LOOK_MILLIS = 100;
    private static final long NOT_HELD = 0;
    private static final long NO_INDEX = -1;

    private final MainstayRpc.Hooks hooks;
    private final MemberConnection entries;
    private final MemberConnection heartbeats;
    private final MemberConnection installs;
    private final AtomicLong calls = new AtomicLong();

    /// Woken by whoever has entries or commits to tell of.
    private volatile @Nullable Thread sender;

    /// Woken by whoever needs a heartbeat.
    private volatile @Nullable Thread beating;

    /// A member that is being added says that its fetches keep failing. Written by the sender.
    private volatile boolean isJoinFailing;

    /// Since when a commit waits. This and the next ones: the sender's thread only.
    private long heldSinceNanos = NOT_HELD;

    /// How many requests in a row the follower did not accept.
    private long refusals;

    private boolean isSilent;

    Appender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            MainstayRpc.Hooks hooks,
            PeerEncryption encryption) {
        super(division, leader, follower);
        this.hooks = hooks;
        entries = connection(WireFormat.Kind.ENTRIES, encryption);
        heartbeats = connection(WireFormat.Kind.HEARTBEAT, encryption);
        installs = connection(WireFormat.Kind.INSTALL, encryption);
    }

    private MemberConnection connection(WireFormat.Kind kind, PeerEncryption encryption) {
        return new MemberConnection(
                kind, getFollowerId(), () -> getFollower().getPeer().getAddress(), encryption);
    }

    @Override
    public void run() throws InterruptedException {
        sender = Thread.currentThread();
        if (!isJoining()) {
            // A leader that has heard of no majority for an election timeout steps down. Ratis
            // counts that from before its vote was on disk, when it could not ask anybody yet.
            getFollower().updateLastRpcResponseTime();
        }
        hooks.feeding(getFollower());
        beating = Thread.ofPlatform().name("raft-heartbeat").daemon().start(this::beat);
        while (isRunning()) {
            getLeaderState().checkHealth(getFollower());
            long pause = step();
            if (pause > 0) {
                LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(pause));
            }
        }
    }

    /// There are entries or commits to tell of. A thread that is not asleep yet will not fall
    /// asleep, which Ratis' own signal does not promise.
    @Override
    public void notifyLogAppender() {
        LockSupport.unpark(sender);
    }

    @Override
    public void triggerHeartbeat() {
        super.triggerHeartbeat();
        LockSupport.unpark(beating);
    }

    /// Does what is due; says for how many milliseconds there is nothing to do if nobody wakes it.
    private long step() throws InterruptedException {
        try {
            if (isAskedToInstall()) {
                Thread.sleep(INSTALL_MILLIS);
                return 0;
            }
            var follower = getFollower();
            if (hasAppendEntries()) {
                send(nextEntries());
                return 0;
            } else if (follower.getMatchIndex() + 1 < follower.getNextIndex()) {
                // It has refused what it had committed, and had not said yet that it had.
                long last = getRaftLog().getNextIndex() - 1;
                follower.setNextIndex(Math.max(follower.getMatchIndex() + 1, last));
            } else if (follower.getMatchIndex() <= follower.getCommitIndex()
                    || getRaftLog().getLastCommittedIndex() <= follower.getCommitIndex()) {
                heldSinceNanos = NOT_HELD;
            } else if (isDue()) {
                send(newAppendEntriesRequest(calls.getAndIncrement(), true));
            }
            isSilent = false;
        } catch (IOException | RuntimeException e) {
            // This thread must not die: Ratis would begin a new one, whose progress no majority
            // counts before the next term (LeaderStateImpl.restart).
            if (!isSilent && isRunning()) {
                isSilent = true;
                LOG.warn("{} does not take entries: {}", getFollowerId(), e.getMessage());
            }
            nudgeJoin();
            Thread.sleep(RETRY_MILLIS_MAX);
        }
        if (hasAppendEntries()) {
            return 0;
        }
        return heldSinceNanos == NOT_HELD ? LOOK_MILLIS : HOLD_MILLIS;
    }

    /// Ratis gives a new member up when it looks at it and finds it silent for too long. On a busy
    /// group it looks only when it is told of an answer.
    private void nudgeJoin() {
        if (isJoining()) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    /// A new member that gets nowhere counts as silent: until it is given up, no other change of
    /// members and no transfer of leadership is taken.
    private void answered() {
        if (!isJoinFailing) {
            getFollower().updateLastRpcResponseTime();
        }
    }

    /// Null when the log does not have what comes before them any more.
    ///
    /// Ratis' own reading keeps what it has read when a purge takes the rest, and then fails at
    /// each further try.
    private @Nullable AppendEntriesRequestProto nextEntries() throws IOException {
        var follower = getFollower();
        long first = follower.getNextIndex();
        var previous = getPrevious(first);
        if (previous == null && first > 0 && first != follower.getSnapshotIndex() + 1) {
            return null;
        }
        var log = getRaftLog();
        var next = read(log::get, first, log.getNextIndex());
        return next.isEmpty()
                ? null
                : getLeaderState()
                        .newAppendEntriesRequestProto(
                                follower, next, previous, calls.getAndIncrement());
    }

    /// Entries by their index.
    interface Source {
        @Nullable LogEntryProto get(long index) throws IOException;
    }

    /// As many from `first` on as follow each other, and as a request may hold.
    static List<LogEntryProto> read(Source log, long first, long end) throws IOException {
        var entries = new ArrayList<LogEntryProto>();
        long bytes = 0;
        for (long index = first; index < end; index++) {
            var entry = log.get(index);
            if (entry == null) {
                break;
            }
            bytes += entry.getSerializedSize();
            if (bytes > RatisProperties.APPEND_BYTES_MAX && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private boolean isDue() {
        if (hooks.isCommitAwaited()) {
            return true;
        }
        long now = System.nanoTime();
        if (heldSinceNanos == NOT_HELD) {
            heldSinceNanos = now == NOT_HELD ? 1 : now;
            return false;
        }
        return now - heldSinceNanos >= TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS);
    }

    /// @param request null when the log cannot give one now
    private void send(@Nullable AppendEntriesRequestProto request)
            throws IOException, InterruptedException {
        if (request != null && isTaken(request, ask(entries, request))) {
            refusals = 0;
            heldSinceNanos = NOT_HELD;
            return;
        }
        // A follower with other entries than these goes back one at a time. It has few: no more
        // than GroupCommit has under way.
        refusals++;
        Thread.sleep(Math.min(refusals - 1, RETRY_MILLIS_MAX));
    }

    private boolean isTaken(AppendEntriesRequestProto request, AppendEntriesReplyProto answer) {
        var follower = getFollower();
        return switch (answer.getResult()) {
            case SUCCESS -> {
                long match = answer.getMatchIndex();
                boolean isNews = follower.updateMatchIndex(match);
                follower.updateNextIndex(match + 1);
                if (isNews) {
                    getLeaderState().onFollowerSuccessAppendEntries(follower);
                }
                yield true;
            }
            case INCONSISTENCY -> {
                // What it has committed it has, and refuses to take again.
                long committed = getRaftLog().getLastCommittedIndex();
                follower.updateMatchIndex(Math.min(answer.getFollowerCommit(), committed));
                long first =
                        request.getEntriesCount() == 0
                                ? NO_INDEX
                                : request.getEntries(0).getIndex();
                follower.setNextIndex(getNextIndexForInconsistency(first, answer.getNextIndex()));
                yield false;
            }
            case NOT_LEADER, UNRECOGNIZED -> {
                // Whoever steps down waits for this thread: the other one is to hear it.
                triggerHeartbeat();
                yield false;
            }
        };
    }

    /// What both threads learn from an answer.
    private AppendEntriesReplyProto ask(MemberConnection over, AppendEntriesRequestProto request)
            throws IOException {
        var follower = getFollower();
        var sendTime = Timestamp.currentTime();
        follower.updateLastRpcSendTime(request.getEntriesCount() == 0);
        var answer = over.ask(request, AppendEntriesReplyProto.parser());
        follower.updateLastRespondedAppendEntriesSendTime(sendTime);
        answered();
        getLeaderState().onFollowerCommitIndex(follower, answer.getFollowerCommit());
        getLeaderState().onAppendEntriesReply(this, answer);
        return answer;
    }

    // --- heartbeats

    /// Heartbeats are never due where entries are sent: Ratis would send one instead of them.
    @Override
    public long getHeartbeatWaitTimeMs() {
        return LOOK_MILLIS;
    }

    private void beat() {
        while (isRunning()) {
            entries.hangUpIfStuck();
            long wait = super.getHeartbeatWaitTimeMs();
            if (wait > 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(wait, LOOK_MILLIS)));
                continue;
            }
            resetHeartbeatTrigger();
            try {
                // It tells a member that has started again what is committed.
                var answer =
                        ask(heartbeats, newAppendEntriesRequest(calls.getAndIncrement(), true));
                if (answer.getResult() == AppendResult.NOT_LEADER) {
                    onFollowerTerm(answer.getTerm());
                }
            } catch (IOException | RuntimeException e) {
                // Also when this member ceases to lead meanwhile.
                LOG.debug("no heartbeat to {}", getFollowerId(), e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS_MAX));
            }
        }
    }

    // --- a follower that needs a checkpoint

    /// A follower that has all but the entry before the first is not behind.
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        var follower = getFollower();
        boolean hasThePrevious =
                !isJoining()
                        && follower.getNextIndex() == getRaftLog().getStartIndex()
                        && follower.getSnapshotIndex() + 1 == follower.getNextIndex();
        return super.shouldInstallSnapshot(hasSnapshot) && !hasThePrevious;
    }

    private boolean isAskedToInstall() throws IOException {
        var first = shouldNotifyToInstallSnapshot();
        if (first == null) {
            isJoinFailing = false;
            return false;
        }
        // Ratis locks the whole member for this, and whoever steps down has that lock.
        var request =
                UninterruptibleTask.await(
                        () -> newInstallSnapshotNotificationRequest(first),
                        LOCK_MILLIS_MAX,
                        "this member is busy");
        var answer = installs.ask(request, InstallSnapshotReplyProto.parser());
        isJoinFailing = answer.getResult() == GroupGuard.FETCH_FAILS && isJoining();
        answered();
        if (isJoinFailing) {
            nudgeJoin();
        }
        installAnswered(answer);
        return true;
    }

    private void installAnswered(InstallSnapshotReplyProto answer) {
        var follower = getFollower();
        switch (answer.getResult()) {
            case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                long index = answer.getSnapshotIndex();
                follower.setSnapshotIndex(index);
                follower.setAttemptedToInstallSnapshot();
                getLeaderState().onFollowerCommitIndex(follower, index);
                getServer()
                        .getStateMachine()
                        .event()
                        .notifySnapshotInstalled(
                                InstallSnapshotResult.SUCCESS, index, follower.getPeer());
            }
            case NOT_LEADER -> triggerHeartbeat();
            case IN_PROGRESS, CONF_MISMATCH, SNAPSHOT_EXPIRED, UNRECOGNIZED ->
                    LOG.debug("{} installs: {}", getFollowerId(), answer.getResult());
        }
    }

    // --- the end

    /// Whoever steps down waits for the end of this thread, which may wait for a silent follower.
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        entries.close();
        heartbeats.close();
        installs.close();
        return stopped;
    }

    @Override
    public long getCallId() {
        return calls.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Long::compare;
    }
}
