package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.lease.ReadLeases;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates a leader's log to one follower, on its own thread. Only acknowledged entries count as
/// sent, so a broken connection loses nothing.
///
/// While the follower keeps up, small requests go through the [Pipeline], and this thread only
/// receives. Otherwise it sends one request at a time itself.
final class Appender extends LogAppenderBase {

    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

    /// How long a new commit index waits for an entry to piggyback on, and how long entries collect
    /// for a [spare follower][SpareFollowers].
    private static final long HOLD_MILLIS = 5;

    /// A follower usually syncs each request by itself. If entries take so much longer than a
    /// heartbeat, one large request serves it better than a pipeline of small ones.
    private static final long SLOW_MILLIS = 50;

    private static final long RETRY_MILLIS_MAX = 50;
    private static final long INSTALL_MILLIS = 100;
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 100;
    private static final long NOT_HELD = 0;
    private static final long NO_INDEX = -1;

    private final MainstayRpc.Hooks hooks;
    private final SpareFollowers spares;
    private final ReleaseCheck releases;
    private final ReadLeases leases;
    private final MemberId member;
    private final MemberConnection entries;
    private final MemberConnection beats;
    private final MemberConnection installs;
    private final AtomicLong calls = new AtomicLong();
    private final AppendChannel channel;
    private final Pipeline pipeline;
    private final Heartbeats heartbeats;

    /// The sending thread, which is woken for new entries and commits.
    private volatile @Nullable Thread sender;

    /// Whether a joining member reports that its checkpoint fetches keep failing. Written by the
    /// sending thread.
    private volatile boolean isJoinFailing;

    /// See [ReadLeases#isReading]. Written by both threads, after each response.
    private volatile boolean isReading;

    /// What wakes the sending thread, which writes this field.
    private volatile WakeOn wakeOn = WakeOn.ANYTHING;

    private enum WakeOn {
        ANYTHING,
        ENTRIES,
        NOTHING
    }

    /// When an unsent commit index began to wait. Sending thread only, as are the next four fields.
    private long heldSinceNanos = NOT_HELD;

    /// How many requests in a row the follower did not accept.
    private long refusals;

    private boolean isSilent;
    private boolean isSpare;
    private boolean isSlow;

    Appender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            MainstayRpc.Hooks hooks,
            PeerEncryption encryption,
            SpareFollowers spares,
            ReleaseCheck releases) {
        super(division, leader, follower);
        this.spares = spares;
        this.releases = releases;
        this.hooks = hooks;
        leases = hooks.leases();
        member = RatisTypes.memberId(follower.getId());
        entries = connection(WireFormat.Kind.ENTRIES, encryption);
        beats = connection(WireFormat.Kind.HEARTBEAT, encryption);
        installs = connection(WireFormat.Kind.INSTALL, encryption);
        channel = new AppendChannel(entries, follower, leases);
        pipeline = new Pipeline(this, channel, calls::getAndIncrement);
        heartbeats = new Heartbeats(this, new AppendChannel(beats, follower, leases));
    }

    private MemberConnection connection(WireFormat.Kind kind, PeerEncryption encryption) {
        return new MemberConnection(
                kind, getFollowerId(), () -> getFollower().getPeer().getAddress(), encryption);
    }

    @Override
    public void run() throws InterruptedException {
        sender = Thread.currentThread();
        if (!isJoining()) {
            // A leader steps down after an election timeout without responses from a majority.
            // Ratis starts that clock before the leader's vote is on disk, when it cannot send yet,
            // so restart it here.
            getFollower().updateLastRpcResponseTime();
        }
        hooks.replicating(getFollower());
        while (isRunning()) {
            getLeaderState().checkHealth(getFollower());
            long pause = step();
            if (channel.unansweredRequests() > 0) {
                continue;
            }
            if (isSpare && !isCommitAwaited()) {
                // The commit index has then been held long enough too.
                heldSinceNanos = System.nanoTime();
                sleep(HOLD_MILLIS, WakeOn.NOTHING);
            } else if (pause > 0) {
                sleep(pause, pause == HOLD_MILLIS ? WakeOn.ENTRIES : WakeOn.ANYTHING);
            }
            isSpare = false;
        }
    }

    /// Sleeps until the time is over, `event` happens, or another member waits for a commit.
    private void sleep(long millis, WakeOn event) {
        var end = Deadline.in(Duration.ofMillis(millis));
        wakeOn = event;
        // The first park returns at once if the thread was woken during its last request.
        do {
            LockSupport.parkNanos(this, end.remainingNanos());
        } while (!end.hasPassed() && !shouldWake() && isRunning());
        wakeOn = WakeOn.ANYTHING;
    }

    private boolean shouldWake() {
        return switch (wakeOn) {
            case ANYTHING -> true;
            case ENTRIES -> isCommitAwaited() || hasAppendEntries();
            case NOTHING -> isCommitAwaited();
        };
    }

    private boolean isCommitAwaited() {
        return isReading || hooks.isCommitAwaited();
    }

    /// Is called for new entries and commits. Unlike Ratis' own signal, an unpark is not lost if
    /// the thread is not yet asleep.
    @Override
    public void notifyLogAppender() {
        pipeline.sendNews(isCommitAwaited());
        if (shouldWake()) {
            LockSupport.unpark(sender);
        }
    }

    @Override
    public void triggerHeartbeat() {
        super.triggerHeartbeat();
        heartbeats.wake();
    }

    /// Receives a response or sends what is due, and returns how many milliseconds the thread may
    /// sleep unless it is woken.
    private long step() throws InterruptedException {
        try {
            if (!heartbeats.isStarted()) {
                releases.require(getServer().getMemberId(), getFollowerId(), beats);
                heartbeats.start();
            }
            pipeline.sendNews(isCommitAwaited());
            if (channel.unansweredRequests() > 0) {
                receiveNext();
                isSilent = false;
                return 0;
            }
            if (isAskedToInstall()) {
                Thread.sleep(INSTALL_MILLIS);
                return 0;
            }
            var follower = getFollower();
            if (hasAppendEntries()) {
                sendAlone(true);
                return 0;
            } else if (follower.getMatchIndex() + 1 < follower.getNextIndex()) {
                // The follower refused entries as already committed before it had acknowledged
                // them.
                long last = getRaftLog().getNextIndex() - 1;
                follower.setNextIndex(Math.max(follower.getMatchIndex() + 1, last));
            } else if (follower.getMatchIndex() <= follower.getCommitIndex()) {
                heldSinceNanos = NOT_HELD;
            } else if (!isCommitAwaited() && !isDue()) {
                return HOLD_MILLIS;
            } else if (getRaftLog().getLastCommittedIndex() > follower.getCommitIndex()) {
                // In the pipeline the commit index keeps no entry waiting.
                pipeline.sendNews(true);
                sendAlone(false);
            }
        } catch (IOException | RuntimeException e) {
            pipeline.close();
            channel.reset();
            // This thread must not die: Ratis would start a new one, whose progress counts for no
            // majority until the next term (LeaderStateImpl.restart).
            if (!isSilent && isRunning()) {
                isSilent = true;
                LOG.warn("{} does not take entries: {}", getFollowerId(), e.getMessage());
            }
            nudgeJoin();
            Thread.sleep(RETRY_MILLIS_MAX);
        }
        return hasAppendEntries() ? 0 : POLL_MILLIS;
    }

    /// Makes Ratis check a joining member: it completes the join if the member has caught up, and
    /// aborts it if the member has been silent too long. Ratis itself checks only when it is
    /// notified of a response, or after an idle election timeout.
    private void nudgeJoin() {
        if (isJoining()) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private boolean isJoining() {
        return getLeaderState().isFollowerBootstrapping(getFollower());
    }

    /// Records a response, unless it is from a joining member that makes no progress. Such a join
    /// must time out, because it blocks all other membership changes and leadership transfers.
    private void recordResponse() {
        if (!isJoinFailing) {
            getFollower().updateLastRpcResponseTime();
        }
    }

    /// Builds the next request, or returns null if the preceding entry was purged.
    ///
    /// Ratis' own version keeps a partial batch when a purge removes the rest, and then fails on
    /// every retry.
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

    /// Reads consecutive entries from `first` on, as many as fit into one request.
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
        long now = System.nanoTime();
        if (heldSinceNanos == NOT_HELD) {
            heldSinceNanos = now == NOT_HELD ? 1 : now;
            return false;
        }
        return now - heldSinceNanos >= TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS);
    }

    /// Sends the next entries or the commit index, unless the pipeline has just sent something.
    private void sendAlone(boolean withEntries) throws IOException, InterruptedException {
        if (!pipeline.closeIfIdle()) {
            return;
        }
        // Connect first, so that no entries are read for a follower that is down.
        channel.connect();
        var request =
                withEntries
                        ? nextEntries()
                        : newAppendEntriesRequest(calls.getAndIncrement(), true);
        if (request == null) {
            backOff();
        } else {
            send(channel, request);
        }
    }

    private void receiveNext() throws IOException, InterruptedException {
        var exchange = receive(channel);
        if (!isTaken(exchange.request(), exchange.reply())) {
            pipeline.close();
            backOff();
            return;
        }
        refusals = 0;
        heldSinceNanos = NOT_HELD;
        if (exchange.request().getEntriesCount() > 0) {
            isSlow = exchange.millis() > heartbeats.roundTripMillis() * 3 / 2 + SLOW_MILLIS;
        }
        if (isSlow || (isSpare && !isCommitAwaited())) {
            pipeline.close();
        } else {
            pipeline.open();
        }
    }

    /// A follower with conflicting entries backs up one entry at a time. It has few of them: no
    /// more than GroupCommit keeps in flight.
    private void backOff() throws InterruptedException {
        refusals++;
        Thread.sleep(Math.min(refusals - 1, RETRY_MILLIS_MAX));
    }

    private boolean isTaken(AppendEntriesRequestProto request, AppendEntriesReplyProto answer)
            throws InterruptedException {
        var follower = getFollower();
        return switch (answer.getResult()) {
            case SUCCESS -> {
                long match = answer.getMatchIndex();
                isSpare = request.getEntriesCount() > 0 && becomesSpare(request);
                // Ratis commits by the match indexes, so the leases hold those back.
                if (match > getRaftLog().getLastCommittedIndex()
                        && !leases.awaitCommit(request.getLeaderTerm(), match, this::isRunning)) {
                    yield false;
                }
                boolean isNews = follower.updateMatchIndex(match);
                follower.updateNextIndex(match + 1);
                if (isNews) {
                    getLeaderState().onFollowerSuccessAppendEntries(follower);
                }
                yield true;
            }
            case INCONSISTENCY -> {
                // The follower has the entries that it has committed, and refuses to take them
                // again.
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
                // Stepping down waits for this thread, so let the heartbeat thread discover the new
                // term.
                triggerHeartbeat();
                yield false;
            }
        };
    }

    private boolean becomesSpare(AppendEntriesRequestProto acknowledged) {
        var members = getServer().getRaftConf();
        boolean wasCommitted =
                getRaftLog().getLastCommittedIndex() >= acknowledged.getEntries(0).getIndex();
        return members.getPeer(getFollowerId()) != null
                && spares.acknowledged(
                        getFollowerId(),
                        wasCommitted && !isReading,
                        members.getCurrentPeers().size());
    }

    /// Sends a request on a channel that has no unanswered one.
    void send(AppendChannel over, AppendEntriesRequestProto request) throws IOException {
        // A failed attempt counts too, or the next heartbeat would be due at once.
        getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
        over.connect();
        over.send(request, getRaftLog().getLastCommittedIndex());
    }

    /// Waits for a response, and records the follower's progress. Both threads use this.
    AppendChannel.Exchange receive(AppendChannel over) throws IOException {
        var exchange = over.receive();
        isReading = leases.isReading(member);
        recordResponse();
        // Ratis' onFollowerCommitIndex would also wake all appenders, which have nothing to send.
        getFollower().updateCommitIndex(exchange.reply().getFollowerCommit());
        getLeaderState().onAppendEntriesReply(this, exchange.reply());
        if (getServer().getRaftConf().getPeer(getFollowerId()) != null) {
            var flow = ApplyBridge.of(getServer()).flowControl();
            var reply = exchange.reply();
            flow.record(
                    member,
                    ApplyReport.of(reply),
                    reply.getFollowerCommit(),
                    getFollower()::getMatchIndex);
        }
        return exchange;
    }

    // --- heartbeats

    /// Tells Ratis that no heartbeat is due. Otherwise the sending thread would get a heartbeat
    /// instead of entries.
    @Override
    public long getHeartbeatWaitTimeMs() {
        return POLL_MILLIS;
    }

    long millisToHeartbeat() {
        long quiet = getFollower().getLastRpcSendTime().elapsedTimeMs();
        return Math.min(super.getHeartbeatWaitTimeMs(), leases.renewalMillis(member) - quiet);
    }

    AppendEntriesRequestProto nextHeartbeat() throws IOException {
        resetHeartbeatTrigger();
        return newAppendEntriesRequest(calls.getAndIncrement(), true);
    }

    void disconnectIfStuck() {
        entries.disconnectIfStuck();
    }

    // --- a follower that needs a checkpoint

    /// Returns false for a follower that needs exactly the first entry of this log, although the
    /// entry before it is purged.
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
        // Ratis takes the server lock for this, and a thread that steps down holds that lock.
        var request =
                BoundedCall.start(
                                "Raft's server", () -> newInstallSnapshotNotificationRequest(first))
                        .await(LOCK_TIMEOUT);
        var answer = installs.ask(request, InstallSnapshotReplyProto.parser());
        isJoinFailing = answer.getResult() == GroupGuard.FETCH_FAILS && isJoining();
        recordResponse();
        installAnswered(answer);
        // In an idle group no entry follows the checkpoint, so nothing else would end the join.
        nudgeJoin();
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

    // --- stopping

    /// Closes the connections too. Stepping down waits for this thread, which may be waiting for a
    /// silent follower.
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        var stopped = super.stopAsync();
        entries.close();
        beats.close();
        installs.close();
        spares.remove(getFollowerId());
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
