package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.MemberProgress;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.store.LockPeers;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements SQL's blocking [ReplicatedStore] on top of the asynchronous [Gateway], by passing
/// each call to the part of this package that serves it.
public final class GatewayStore implements ReplicatedStore {

    /// Half of libpq's shortest `connect_timeout`.
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final FormatGate formats;
    private final LeaderLink link;
    private final GatewayWaits waits;
    private final ReadViews views;
    private final CommitSender commits;
    private final StandbyWait standbyWait;
    private final LockRecovery recovery;
    private final GatewayLockSupport lockSupport;
    private final BulkPacing pacing;
    private final IntentCommands intents;

    /// Volatile: set by the thread that starts the node.
    private volatile BooleanSupplier hasLeader = () -> true;

    /// Negative until it is known. Volatile: any session writes it.
    private volatile int initialVersion = -1;

    /// @param link carries requests to the leader
    /// @param timeout how long a statement waits for a leader or a majority
    public GatewayStore(
            Gateway gateway,
            FormatGate formats,
            LeaderLink link,
            AsyncCommitTracker asyncCommits,
            Duration timeout) {
        this.gateway = gateway;
        this.formats = formats;
        this.link = link;
        waits = new GatewayWaits(gateway, timeout);
        views = new ReadViews(gateway, link, waits);
        standbyWait = new StandbyWait(gateway, link);
        recovery = new LockRecovery(gateway, link, this::hasLeader);
        lockSupport = new GatewayLockSupport(gateway, waits);
        pacing = new BulkPacing(gateway, link, timeout);
        intents = new IntentCommands(gateway, pacing::await, timeout);
        commits = new CommitSender(gateway, formats, waits, pacing, asyncCommits);
        link.attach(recovery::nodeStatus);
    }

    @Override
    public long clusterMicros() {
        return gateway.clock().micros();
    }

    @Override
    public long clockSkewMicros() {
        return gateway.clock().skewMicros();
    }

    @Override
    public ReplayControl replay() {
        return views.replay;
    }

    @Override
    public ReadView open(Recency recency) {
        return views.open(recency);
    }

    @Override
    public @Nullable ReadView openRemoteSnapshot(String name) {
        return views.openRemoteSnapshot(name);
    }

    @Override
    public void tryCatchUp(Duration timeout) {
        views.tryCatchUp(timeout);
    }

    /// Sets the source of [#hasLeader], which every statement may call.
    public void watchLeader(BooleanSupplier source) {
        hasLeader = source;
    }

    @Override
    public boolean hasLeader() {
        return hasLeader.getAsBoolean();
    }

    @Override
    public boolean isImpaired() {
        return gateway.conditions().isSelfImpaired();
    }

    @Override
    public boolean isSlowFollower() {
        return term() == 0 && (isImpaired() || gateway.conditions().isOwnNetworkSlow());
    }

    @Override
    public boolean holdsReadLease() {
        return gateway.holdsReadLease();
    }

    @Override
    public Feed feed() {
        return gateway.feed();
    }

    @Override
    public long lsn() {
        return gateway.store().position().lsn();
    }

    @Override
    public long appliedTerm() {
        return gateway.store().position().term();
    }

    public CommitTimes times() {
        return commits.times;
    }

    @Override
    public ReadView open() {
        return views.open();
    }

    /// Refuses a new connection after a short wait if this node is still starting. Drivers try one
    /// host after the other, and a starting node must not keep them from the hosts that serve.
    /// Returns true if the node is still starting, and admits the client because no host serves.
    public boolean admit() {
        if (!gateway.isStarting()
                || gateway.status().isLeader()
                || gateway.membership().voters().size() == 1) {
            return false;
        }
        var deadline = Deadline.in(ADMISSION_TIMEOUT);
        waits.pollVoters();
        waits.awaitStart(deadline, waits::canServe);
        return gateway.isStarting();
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        return gateway.store().record(key);
    }

    @Override
    public boolean mayHaveMovedRowsSince(long revision) {
        return gateway.store().mayHaveMovedRowsSince(revision);
    }

    @Override
    public boolean hasExistedSince(byte[] key, long revision) {
        return gateway.store().hasExistedSince(key, revision);
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        return gateway.store().sizeOf(from, to);
    }

    @Override
    public long newId() {
        return commits.newId();
    }

    @Override
    public long term() {
        return gateway.leadingTerm();
    }

    @Override
    public boolean isReadOnly() {
        return gateway.isReadOnly();
    }

    @Override
    public @Nullable TransactionStatus status(TxnId id) {
        return TransactionStatus.of(gateway.store().verdict(id));
    }

    @Override
    public long termBefore(long term) {
        return gateway.termBefore(term);
    }

    @Override
    public boolean awaitReclaims(long term) {
        return recovery.askOthers(term);
    }

    /// Prepares this node to reclaim its locks from the leader of `term`; see
    /// [LockRecovery#awaitTerm].
    public boolean awaitTerm(long term) {
        return recovery.awaitTerm(term);
    }

    @Override
    public LockPeers lockPeers() {
        return recovery;
    }

    @Override
    public boolean remembersOutcomesSince(long revision) {
        try (var view = gateway.store().openReadView()) {
            return revision >= view.outcomeFloor();
        }
    }

    @Override
    public LockOwner openRemoteOwner(int session) {
        return link.newLockOwner(waits.awaitLeader(), session, lockSupport);
    }

    /// See [LeaderLink#requests].
    public long leaderRequests() {
        return link.requests();
    }

    /// Returns what the locks of other nodes need of this node's log.
    public RemoteSessionService.LocalLog localLog() {
        return lockSupport;
    }

    @Override
    public List<Integer> remoteBlockers(int session) {
        return recovery.blockers(session);
    }

    @Override
    public byte[] sendSequenceRequest(byte[] question) {
        return link.callSequence(waits.awaitLeader(), question);
    }

    @Override
    public boolean awaitStandbys(SyncStandbyRule copies, BooleanSupplier goesOn) {
        return standbyWait.await(copies, goesOn);
    }

    @Override
    public void recordStandbyWait(long nanos) {
        commits.times.extraSync.add(nanos);
    }

    /// Returns this member's progress, for other nodes whose commits wait for it.
    public MemberProgress progress(long flushed, long applied) {
        return standbyWait.report(flushed, applied, views.replay);
    }

    @Override
    public Duration timeout() {
        return waits.timeout;
    }

    @Override
    public void awaitCaughtUp() {
        waits.awaitCaughtUp();
    }

    @Override
    public void catchUp() {
        waits.catchUp();
    }

    @Override
    public @Nullable TransactionStatus annul(TxnId id) {
        return commits.annul(id);
    }

    @Override
    public CommitResult commitForClient(Effects effects, Runnable queued) {
        return commits.commitForClient(effects, queued);
    }

    @Override
    public Verdict stageIntents(long txn, int part, List<Intent> some, long bytes) {
        waits.checkNotCutOff();
        return intents.stage(txn, part, some, bytes);
    }

    @Override
    public void discardIntents(long txn) {
        intents.discard(txn);
    }

    @Override
    public void runUpkeep() {
        intents.runUpkeep(System.nanoTime());
    }

    @Override
    public CommitResult commit(Effects effects) {
        return commits.commit(effects);
    }

    @Override
    public Pipeline openPipeline() {
        return pacing.open();
    }

    @Override
    public @Nullable CommitResult commitAsync(
            Effects effects, Author author, Consumer<TransactionStatus> over) {
        return commits.commitAsync(effects, author, over);
    }

    @Override
    public boolean allows(Feature feature) {
        return formats.allows(feature);
    }

    @Override
    public int initialVersion() {
        if (initialVersion < 0) {
            waits.awaitStart(Deadline.in(waits.timeout), formats::isFounded);
            initialVersion = formats.initialVersion();
        }
        return initialVersion;
    }
}
