package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.PullStatus;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.Role;
import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [ReplicatedLog] of a node that is no Raft member: a cascading replica, or a node of a
/// standby cluster. It pulls committed entries from another node, and never leads. Thread-safe.
///
/// A committed entry is the same everywhere, so the node can change its upstream at any index, and
/// is never ahead of a new leader. Read indexes come from the leader of the cluster that commits
/// the entries, so a strict read is as strict here as there.
public final class PulledLog implements ReplicatedLog {

    private static final long WATCH_MILLIS = 200;
    private static final long UPKEEP_MILLIS = 1_000;
    private static final long ARCHIVE_MILLIS = 3_000;
    private static final Duration READ_INDEX_TIMEOUT = Duration.ofSeconds(2);

    /// How long the last leader counts as known, while no upstream is live.
    private static final long LEADER_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final PullParts parts;
    private final MemberId self;
    private final boolean isStandby;
    private final LogListener listener;
    private final Replayer replayer;
    private final Puller puller;
    private final ArchiveWatch archive;
    private final ReadIndexRounds rounds;
    private final CascadingReplicas cascading;
    private final SettingCache<Epochs> epochs;
    private final SettingCache<Membership> founders;
    private final List<Thread> threads = new ArrayList<>();
    private final ScheduledExecutorService timer = Threads.platform("log-timer").timer();

    /// What the listener was told last. Guarded by `this`.
    private @Nullable MemberId reportedLeader;

    /// Volatile: written under the monitor of this object.
    private volatile Membership membership;

    private @Nullable Following reportedFollowing;

    /// Volatile: written by the thread that closes the log.
    private volatile boolean isClosed;

    /// Opens the log, and applies the entries that the state had not flushed.
    public PulledLog(PullParts parts, LogListener listener) throws IOException {
        this.parts = parts;
        this.self = parts.self().id();
        this.listener = listener;
        isStandby = parts.file().get().isStandby();
        membership = membershipOf(parts.file().get());
        replayer =
                new Replayer(parts.machine(), parts.settings(), parts.identity().pulledDirectory());
        DurableFiles.syncDirectory(parts.settings().directory());
        parts.identity().consumeBootstrap();
        puller = new Puller(parts, replayer, this::onProgress);
        archive = new ArchiveWatch(parts);
        rounds =
                new ReadIndexRounds(
                        new PrimaryLeader(self, parts.file(), this::primaryLeader),
                        parts.links(),
                        timer,
                        READ_INDEX_TIMEOUT);
        cascading = new CascadingReplicas(parts.cluster(), parts.machine()::store);
        epochs = new SettingCache<>(parts.machine()::store, Epochs::of);
        founders = new SettingCache<>(parts.machine()::store, Founders::of);
        replayer.recover();
    }

    /// Starts pulling. Called once, when the gateway has started.
    public void start() {
        onProgress();
        var watch = new UpstreamWatch(parts, puller);
        repeat(
                "pull",
                0,
                () -> {
                    // This thread applies the entries, like the apply thread of a Raft member.
                    ThreadPriority.tryRaise();
                    puller.run();
                });
        repeat("pull-upkeep", UPKEEP_MILLIS, replayer::runUpkeep);
        repeat("archive-watch", ARCHIVE_MILLIS, archive::check);
        repeat(
                "upstream-watch",
                WATCH_MILLIS,
                () -> {
                    if (!isPromoted()) {
                        watch.check();
                    }
                    notifyListener();
                    checkRemoval();
                });
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private void repeat(String name, long pauseMillis, Task task) {
        threads.add(
                Threads.platform(name)
                        .start(() -> {
                            try {
                                do {
                                    task.run();
                                    Thread.sleep(pauseMillis);
                                } while (pauseMillis > 0 && !isClosed);
                            } catch (IOException
                                    | InterruptedException
                                    | RuntimeException
                                    | AssertionError e) {
                                if (!isClosed) {
                                    listener.failed("cannot follow the upstream", e);
                                }
                            }
                        }));
    }

    private void onProgress() {
        if (isPromoted()) {
            puller.stop();
        }
        notifyListener();
    }

    private Membership membershipOf(Following following) {
        return isStandby
                ? following.site()
                : following.primary().without(following.primary()::isCascading);
    }

    private synchronized void notifyListener() {
        var following = parts.file().get();
        if (!following.equals(reportedFollowing)) {
            reportedFollowing = following;
            membership = membershipOf(following);
            listener.membershipChanged(membership);
        }
        var leader = leader();
        if (!Objects.equals(leader, reportedLeader)) {
            reportedLeader = leader;
            listener.leaderChanged(leader, term());
        }
    }

    /// Retires this node once its cluster has removed it.
    private void checkRemoval() throws IOException {
        var following = parts.file().get();
        // After a copy from an upstream that lags, the state may be older than the registration.
        boolean isListed =
                !isStandby
                        && (cascading.registered().isCascading(self)
                                || following.primary().isCascading(self));
        if (isListed && cascading.registered().isCascading(self)) {
            parts.file().update(Following::registered);
        }
        if (following.removed().contains(self) || (following.isRegistered() && !isListed)) {
            parts.identity().retire();
            isClosed = true;
            puller.stop();
            listener.removed();
        }
    }

    public FollowFile file() {
        return parts.file();
    }

    /// Returns whether the state names this node as one of the [Founders]. It then pulls no more.
    public boolean isPromoted() {
        return isStandby && founders.get().find(self).isPresent();
    }

    /// Stops applying entries for a while, so that the site's most advanced node can be found. A
    /// time of zero ends the pause. A node that follows an archive first reads it to the end.
    public void pause(Duration time) throws InterruptedException {
        if (time.isPositive()) {
            puller.awaitEndOfArchive();
        }
        puller.pause(time);
    }

    boolean isPaused() {
        return puller.isPaused();
    }

    boolean isCopying() {
        return puller.isCopying();
    }

    /// Appends the entry that promotes this node's site, unless the node has applied one already.
    ///
    /// @param entry makes the entry that follows a state
    public void promote(Function<ReadView, CommittedEntry> entry) throws IOException {
        synchronized (replayer) {
            if (!isPromoted()) {
                try (var view = parts.machine().store().openReadView()) {
                    replayer.append(List.of(entry.apply(view)));
                }
                puller.stop();
            }
        }
    }

    PrimaryPosition primary() {
        return puller.primary();
    }

    SourceState state(boolean isIntact) {
        return new SourceState(
                self,
                isIntact && puller.isLive() && !parts.file().get().isReplaceable(),
                term(),
                primaryLeader(),
                parts.file().get().primary(),
                epochs.get());
    }

    private long term() {
        var live = puller.lastLive();
        return Math.max(parts.machine().store().position().term(), live == null ? 0 : live.term());
    }

    private @Nullable MemberId primaryLeader() {
        return puller.isLive() || puller.silentNanos() < LEADER_NANOS ? puller.leader() : null;
    }

    /// A standby cluster counts the node that follows the primary as its leader, as Patroni does.
    private @Nullable MemberId leader() {
        if (!isStandby) {
            return primaryLeader();
        }
        var heard = puller.heard();
        return heard == null || heard.from().candidate().isOutside() || !puller.isLive()
                ? self
                : heard.state().id();
    }

    /// Returns the warning that this node's archive gets nothing any more, if that is so.
    public List<String> archiveWarnings() {
        var problem = archive.problem();
        return problem.isEmpty() ? List.of() : List.of(problem);
    }

    /// See [ArchiveSilence#observed].
    public Duration archiveSilence(long markMicros) {
        return archive.silence.observed(markMicros);
    }

    private boolean isStreaming() {
        return puller.isLive() && archive.problem().isEmpty();
    }

    @Override
    public PullStatus pullStatus() {
        var following = parts.file().get();
        var heard = puller.heard();
        boolean isServing = parts.index() >= 0 && !following.isReplaceable();
        if (heard == null) {
            return new PullStatus(isStandby, null, null, false, isServing);
        }
        var id = heard.state().id();
        var address =
                following
                        .site()
                        .find(id)
                        .or(() -> heard.state().primary().find(id))
                        .map(Member::sqlAddress);
        var name =
                heard.from().candidate().isOutside() && heard.from().probe() != null
                        ? "primary/" + id.name()
                        : id.name();
        return new PullStatus(isStandby, name, address.orElse(null), isStreaming(), isServing);
    }

    @Override
    public MemberStatus status() {
        var applied = replayer.applied();
        // Without a stream, nothing may wait for the entries that the upstream had.
        long committed = puller.heard() == null ? -1 : puller.primary().committed();
        var role = isClosed ? Role.STOPPED : applied.value() < 0 ? Role.JOINING : Role.FOLLOWER;
        return new MemberStatus(
                self,
                role,
                term(),
                false,
                leader(),
                new LogIndex(Math.max(committed, applied.value())),
                applied,
                applied);
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public long leaderSilentMillis() {
        if (isStandby || puller.isLive()) {
            return 0;
        }
        return primaryLeader() == null ? -1 : TimeUnit.NANOSECONDS.toMillis(puller.silentNanos());
    }

    @Override
    public void readIndex(Consumer<ReadIndex> done) {
        rounds.read(done);
    }

    @Override
    public EntrySource entries() {
        return replayer;
    }

    @Override
    public long closedBytesAfter(LogIndex index) throws IOException {
        return replayer.closedBytesAfter(index);
    }

    @Override
    public void replaceState() {
        puller.requestCopy();
    }

    @Override
    public boolean isDiskFull() {
        return replayer.isDiskFull();
    }

    @Override
    public Map<String, Double> gauges() {
        return Map.of(
                "disk.full", isDiskFull() ? 1.0 : 0.0,
                "upstream.streaming", isStreaming() ? 1.0 : 0.0,
                "upstream.lag.bytes",
                        (double)
                                Math.max(
                                        0,
                                        puller.primary().lsn()
                                                - parts.machine().store().position().lsn()));
    }

    @Override
    public void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        lost.accept(new ProposalFailure.Refused(ProposalFailure.Reason.NOT_LEADER, null));
    }

    @Override
    public void proposeIn(
            long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        propose(command, footprint, lost);
    }

    @Override
    public long leadingTerm() {
        return 0;
    }

    @Override
    public long termBefore(long term) {
        return term - 1;
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException {
        throw notLeader();
    }

    @Override
    public void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (!isStandby) {
            throw notLeader();
        }
        new SiteChange(parts).run(add, remove, timeout);
        notifyListener();
    }

    @Override
    public void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException {
        throw notLeader();
    }

    private LogOperationException notLeader() {
        return isStandby
                ? new LogOperationException(
                        Kind.FAILED,
                        "this is a standby cluster: mainstay site promote makes it a primary")
                : new LogOperationException(Kind.NOT_LEADER, "this member does not lead");
    }

    @Override
    public void close() {
        isClosed = true;
        puller.stop();
        rounds.close();
        timer.shutdownNow();
        threads.forEach(Thread::interrupt);
        try {
            for (var thread : threads) {
                thread.join();
            }
            archive.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
