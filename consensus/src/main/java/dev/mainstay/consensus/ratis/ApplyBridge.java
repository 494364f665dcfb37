package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.LogCondition;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.consensus.WaitingEntries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// The state machine that Ratis calls. It passes committed entries to our [StateMachine] and Ratis'
/// events to [MemberEvents]. Each [RatisServer] has its own. Apply and install run on Ratis' apply
/// thread; [MemberEvents] names the other threads.
final class ApplyBridge extends BaseStateMachine {

    private final StateMachine machine;
    private final MemberEvents events;
    private final ApplyTimer timer = new ApplyTimer(System::nanoTime);
    private final FlowControl flowControl = new FlowControl(System::nanoTime);

    /// Null until the first entry is applied. Written by the apply thread.
    private volatile @Nullable RaftLog raftLog;

    /// The durable position of the state. Written by the starting thread and the apply thread, read
    /// by Ratis' other threads.
    private volatile @Nullable SnapshotInfo latest;

    /// For the latest terms of applied entries, the term of the entries before.
    private final NavigableMap<Long, Long> termsBefore = new ConcurrentSkipListMap<>();

    private static final int TERMS_KEPT = 16;

    /// Rows that are read further ahead of apply may leave the cache before their turn.
    private static final int PRELOADED_ENTRIES_MAX = 32;

    // Apply thread only.
    private long configurationTerm;
    private boolean readyIsDue;
    private WaitingEntries waiting = _ -> null;

    ApplyBridge(StateMachine machine, MemberEvents events) {
        this.machine = machine;
        this.events = events;
    }

    static ApplyBridge of(RaftServer.Division division) {
        return (ApplyBridge) division.getStateMachine();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        super.initialize(server, groupId, storage);
        events.opening();
        if (events.isInstallDue()) {
            events.installing();
            machine.install();
            events.installed();
        }
        LogStateCheck.reconcile(
                storage.getStorageDir().getCurrentDir().toPath(),
                machine.durable(),
                events.adoptedIndex());
        getLifeCycle().startAndTransition(this::startAfterDurable);
    }

    /// Replay starts after the "latest snapshot": for Ratis, the database is the snapshot.
    private void startAfterDurable() {
        var durable = machine.durable();
        latest = snapshotInfo(durable);
        setLastAppliedTermIndex(
                latest == null ? TermIndex.INITIAL_VALUE : RatisTypes.termIndex(durable));
    }

    private static @Nullable SnapshotInfo snapshotInfo(LogPosition durable) {
        return durable.index().equals(LogIndex.NONE)
                ? null
                : new FileListSnapshotInfo(List.of(), RatisTypes.termIndex(durable));
    }

    @Override
    @SuppressWarnings("NullAway") // null is Ratis' word for "none"
    public SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        // This must not throw, or the leader would step down.
        var request = transaction.getClientRequest();
        if (request != null) {
            events.appended(request);
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        // Synchronous on purpose. Ratis logs a future that completes exceptionally, counts the
        // entry as applied and goes on to the next one (StateMachineUpdater.applyLog), so this
        // member would diverge in silence. A throw from here stops the group instead.
        var log = Objects.requireNonNull(transaction.getLogEntry(), "an entry without its bytes");
        var request = transaction.getClientRequest();
        if (request != null) {
            events.committed(request);
        }
        var source = beginEntry();
        apply(log);
        if (request != null) {
            events.applied(request);
        }
        updateLastAppliedTermIndex(log.getTerm(), log.getIndex());
        timer.end(source.getLastCommittedIndex() > log.getIndex());
        announceReady();
        // Each member learns verdicts from its own apply. A reply would stay in every member's
        // retry cache.
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void apply(LogEntryProto log) {
        var at = new LogPosition(log.getTerm(), new LogIndex(log.getIndex()));
        events.applying(at);
        try {
            // Copy the bytes: on followers they are in a network buffer that Ratis reuses.
            var bytes = log.getStateMachineLogEntry().getLogData().toByteArray();
            machine.prefetch(waiting);
            machine.apply(EntryCodec.decode(at, ByteBuffer.wrap(bytes)));
            events.entryApplied(bytes.length);
        } catch (RuntimeException | Error e) {
            applyFailed(log.getIndex(), e);
            throw e;
        }
    }

    /// Ratis would report only that it has stopped, seconds later and without the cause.
    private void applyFailed(long index, Throwable cause) {
        events.failed("cannot apply the entry at index " + index, cause);
    }

    /// See [StateMachine#preload].
    void preload(List<LogEntryProto> entries, BooleanSupplier hasTime) {
        long limit = getLastAppliedTermIndex().getIndex() + PRELOADED_ENTRIES_MAX;
        for (var entry : entries) {
            if (entry.getIndex() > limit || !hasTime.getAsBoolean()) {
                return;
            }
            var commands =
                    WaitingEntries.commandsOf(
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            if (commands != null) {
                machine.preload(commands, hasTime);
            }
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        // Ratis does not apply configuration and metadata entries. A new leader's commit index
        // points at such an entry, and strict reads wait for it.
        var source = beginEntry();
        var at = new LogPosition(term, new LogIndex(index));
        events.applying(at);
        updateLastAppliedTermIndex(term, index);
        try {
            machine.advancedTo(at);
            events.entryApplied(0);
        } catch (RuntimeException | Error e) {
            applyFailed(index, e);
            throw e;
        }
        timer.end(source.getLastCommittedIndex() > index);
        announceReady();
    }

    /// Starts timing an entry, and returns the log, which Ratis opens only after [#initialize].
    private RaftLog beginEntry() {
        timer.begin();
        var log = raftLog;
        if (log == null) {
            try {
                log = getServer().join().getDivision(getGroupId()).getRaftLog();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            raftLog = log;
            ThreadPriority.tryRaise();
            waiting = new LogLookahead(log::get, () -> getLastAppliedTermIndex().getIndex());
        }
        return log;
    }

    /// Estimates how long this member needs to apply the committed entries that it has. An apply
    /// that hangs counts with its age. Any thread; takes no lock.
    long applyMillis() {
        var log = raftLog;
        return log == null
                ? 0
                : timer.millisFor(
                        log.getLastCommittedIndex() - getLastAppliedTermIndex().getIndex());
    }

    LogCondition condition(long syncMillis) {
        return new LogCondition(syncMillis, applyMillis(), timer.leastMillis());
    }

    ApplyReport report() {
        return new ApplyReport(applyMillis(), timer.entryNanos());
    }

    /// Returns where this member keeps the reports of its followers.
    FlowControl flowControl() {
        return flowControl;
    }

    /// Only reports the durable position to Ratis, since a flush here would block apply.
    /// [Checkpoints] flushes and purges instead. Returns no index, because Ratis would purge the
    /// log up to it.
    @Override
    public long takeSnapshot() {
        // Read this first: a checkpoint that is adopted later reaches at least as far.
        var durable = machine.durable();
        if (!events.isInstallDue()) {
            latest = snapshotInfo(durable);
        }
        return RaftLog.INVALID_LOG_INDEX;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#termBefore].
    long termBefore(long term) {
        return termsBefore.getOrDefault(term, term - 1);
    }

    // --- installing a checkpoint

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex first) {
        return events.install(
                RatisTypes.member(role.getFollowerInfo().getLeaderInfo().getId()), first);
    }

    /// Only changes the life cycle state. With the base class's no-op the division would close, and
    /// the state cannot be replaced here, outside the apply thread.
    @Override
    public void pause() {
        events.installing();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        timer.cancel();
        try {
            machine.install();
            events.installed();
            getLifeCycle().startAndTransition(this::startAfterDurable);
        } catch (RuntimeException | Error e) {
            events.failed("cannot go on from the fetched checkpoint", e);
            throw e;
        }
    }

    // --- events

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        try {
            events.leaderChanged(RatisTypes.memberId(leader));
        } catch (IOException e) {
            events.failed("cannot write this member's vote to disk", e);
        }
    }

    @Override
    public void notifyExtendedNoLeader(RoleInfoProto role) {
        try {
            events.leaderChanged(null);
        } catch (IOException e) {
            throw new AssertionError("nothing is written for no leader", e);
        }
    }

    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        // The first entry of every leader is a configuration.
        var applied = getLastAppliedTermIndex();
        if (applied.getTerm() < term && applied.getIndex() == index - 1) {
            termsBefore.put(term, applied.getTerm());
            if (termsBefore.size() > TERMS_KEPT) {
                termsBefore.pollFirstEntry();
            }
        }
        configurationTerm = term;
        events.membershipChanged(
                LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setConfigurationEntry(configuration)
                        .build());
    }

    /// Defers the announcement until the leader's first entry counts as applied. Ratis calls this
    /// between its two notifications for that entry.
    @Override
    public void notifyLeaderReady() {
        readyIsDue = true;
    }

    private void announceReady() {
        if (readyIsDue) {
            readyIsDue = false;
            events.leadershipReady(configurationTerm);
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.leadershipLost();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed("cannot write the log", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        events.closed(!allServer);
    }
}
