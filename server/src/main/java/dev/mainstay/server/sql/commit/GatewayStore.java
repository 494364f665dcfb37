package dev.mainstay.server.sql.commit;

import static dev.mainstay.server.sql.commit.CommitVerdicts.answer;
import static dev.mainstay.server.sql.commit.CommitVerdicts.unavailable;
import static dev.mainstay.server.sql.commit.CommitVerdicts.unknown;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.MemberProgress;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.store.CommitCommands;
import dev.mainstay.sql.txn.store.InternalCommits;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.SessionAsyncCommits.Author;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command;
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

/// Implements SQL's blocking [ReplicatedStore] on top of the asynchronous [Gateway].
public final class GatewayStore implements ReplicatedStore {

    private static final Duration POLL = Duration.ofMillis(5);

    /// Half of libpq's shortest `connect_timeout`.
    private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(500);

    private static final long IMPORT_MILLIS = 3_000;

    private final Gateway gateway;
    private final FormatGate formats;
    private final Duration timeout;

    private final CommitTimes times = new CommitTimes();

    private final LeaderViews leaderViews;

    private final LeaderLink link;
    private final StandbyWait standbyWait;
    private final AsyncCommitTracker asyncCommits;
    private final LockRecovery recovery;
    private final BulkPacing pacing;
    private final IntentCommands intents;
    private final ApplyWaits applyWaits;
    private final ReplayControl replay = new ReplayControl(this::open, this::mustResumeReplay);

    /// @param link carries requests to the leader
    /// @param timeout how long a statement waits for a leader or a majority
    public GatewayStore(
            Gateway gateway,
            FormatGate formats,
            LeaderLink link,
            AsyncCommitTracker asyncCommits,
            Duration timeout) {
        this.link = link;
        this.asyncCommits = asyncCommits;
        standbyWait = new StandbyWait(gateway, link);
        leaderViews = new LeaderViews(gateway, link, this::awaitLeader);
        this.gateway = gateway;
        this.formats = formats;
        this.timeout = timeout;
        recovery = new LockRecovery(gateway, formats, link);
        pacing = new BulkPacing(gateway, link, timeout);
        intents = new IntentCommands(gateway, pacing::await, timeout);
        applyWaits = new ApplyWaits(gateway, timeout);
        link.attach(recovery::nodeStatus);
    }

    /// Returns whether a paused or delayed replay must resume. A full disk is one reason: the old
    /// view keeps the space of everything that has changed since.
    private boolean mustResumeReplay() {
        return term() != 0 || gateway.isDiskFull() || gateway.isDiverged();
    }

    @Override
    public ReplayControl replay() {
        return replay;
    }

    @Override
    public ReadView open(Recency recency) {
        var paused = recency.mode() == Recency.Mode.LOCAL ? replay.view() : null;
        if (paused != null) {
            if (Long.compareUnsigned(paused.position().lsn(), recency.lsn()) >= 0) {
                return paused;
            }
            paused.close();
        }
        applyWaits.awaitPosition(recency.lsn());
        switch (recency.mode()) {
            case STRICT -> awaitStrict();
            case BOUNDED -> {
                var elsewhere = leaderViews.openIfStale(recency);
                if (elsewhere != null) {
                    return elsewhere;
                }
                awaitFresh(recency);
            }
            case SESSION, LOCAL -> {}
        }
        return open();
    }

    @Override
    public @Nullable ReadView openRemoteSnapshot(String name) {
        var self = gateway.status().self();
        for (var member : gateway.membership().members()) {
            var view = member.id().equals(self) ? null : link.exported(member, name, IMPORT_MILLIS);
            if (view != null) {
                try {
                    applyWaits.awaitPosition(view.position().lsn());
                    return view;
                } catch (RuntimeException e) {
                    view.close();
                    throw e;
                }
            }
        }
        return null;
    }

    @Override
    public void tryCatchUp() {
        if (gateway.status().leader() == null) {
            return;
        }
        try {
            await(ready -> gateway.whenStrict(Deadline.in(CATCH_UP_TIMEOUT), ready));
        } catch (SqlException _) {
            // The caller uses this node's current state.
        }
    }

    private void awaitStrict() {
        await(ready -> gateway.whenStrict(deadline(), ready));
    }

    private void awaitFresh(Recency recency) {
        if (!leaderViews.isFresh(recency)) {
            await(ready -> gateway.whenFresh(recency.staleMillis(), deadline(), ready));
        }
    }

    /// Fails at once on a leader that is cut off: waiting would be useless, and would keep the
    /// client from trying other nodes.
    private void checkNotCutOff() {
        if (gateway.isCutOff()) {
            throw unavailable(
                    "this node was the leader, and no majority of the members answers it");
        }
    }

    private void await(Consumer<Consumer<Readiness>> question) {
        checkNotCutOff();
        var ready = new BlockingReply<Readiness>();
        question.accept(ready);
        switch (take(() -> ready.take(this::checkNotCutOff))) {
            case Readiness.Ready _ -> {}
            case Readiness.NoLeader(var reason) -> throw unavailable(reason);
            case Readiness.TooSlow _ -> throw unavailable("this node lags behind its leader");
        }
    }

    @Override
    public Feed feed() {
        return gateway.feed();
    }

    @Override
    public long lsn() {
        return gateway.store().position().lsn();
    }

    public CommitTimes times() {
        return times;
    }

    @Override
    public ReadView open() {
        if (gateway.isDiverged()) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW, "the database system is in recovery mode")
                    .withDetail("This node did not hold what the others hold, and starts anew.");
        }
        awaitStart(deadline());
        return gateway.store().openReadView();
    }

    /// Refuses a new connection after a short wait if this node is still starting. Drivers try one
    /// host after the other, and a starting node must not keep them from the hosts that serve.
    public void admit() {
        if (gateway.isStarting()
                && !gateway.status().isLeader()
                && gateway.membership().voters().size() != 1) {
            awaitStart(Deadline.in(ADMISSION_TIMEOUT));
        }
    }

    private void awaitStart(Deadline deadline) {
        if (!deadline.awaitUninterruptibly(POLL, () -> !gateway.isStarting())) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW, "the database system is starting up")
                    .withDetail("This node has not caught up with the others yet.");
        }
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

    /// Returns a new transaction id. After a start, waits until the log has assigned this node's
    /// incarnation number, with which its ids begin.
    @Override
    public long newId() {
        var deadline = deadline();
        for (var id = gateway.newId(); ; id = gateway.newId()) {
            if (id.isNodeGenerated()) {
                return id.low();
            }
            CommitVerdicts.requireWritable(gateway);
            if (!deadline.park(POLL)) {
                throw unavailable("this node has just started");
            }
        }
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
    public void awaitReclaims(long term) {
        recovery.askOthers(term);
    }

    /// Prepares this node to reclaim its locks from the leader of `term`; see
    /// [LockRecovery#awaitTerm].
    public void awaitTerm(long term) {
        recovery.awaitTerm(term);
    }

    @Override
    public boolean remembersOutcomesSince(long revision) {
        try (var view = gateway.store().openReadView()) {
            return revision >= view.outcomeFloor();
        }
    }

    @Override
    public LockOwner openRemoteOwner(int session) {
        return link.newLockOwner(awaitLeader(), session, applyWaits::awaitRevision);
    }

    @Override
    public List<Integer> remoteBlockers(int session) {
        return recovery.blockers(session);
    }

    @Override
    public byte[] sendSequenceRequest(byte[] question) {
        return link.callSequence(awaitLeader(), question);
    }

    @Override
    public boolean awaitStandbys(SyncStandbyRule copies, BooleanSupplier goesOn) {
        return this.standbyWait.await(copies, goesOn);
    }

    @Override
    public void recordStandbyWait(long nanos) {
        times.extraSync.add(nanos);
    }

    /// Returns this member's progress, for other nodes whose commits wait for it.
    public MemberProgress progress(long flushed, long applied) {
        return standbyWait.report(flushed, applied, replay);
    }

    /// Waits until a leader is known. Throws [LockOwner.LostException] if it is this node.
    private Member awaitLeader() {
        var deadline = deadline();
        while (true) {
            if (term() != 0) {
                throw new LockOwner.LostException();
            }
            CommitVerdicts.requireWritable(gateway);
            var status = gateway.status();
            var leader = status.leader();
            if (leader != null && !leader.equals(status.self())) {
                var member = gateway.membership().find(leader);
                if (member.isPresent()) {
                    return member.get();
                }
            }
            checkNotCutOff();
            if (!deadline.park(POLL)) {
                throw unavailable("no leader is known");
            }
        }
    }

    @Override
    public void catchUp() {
        applyWaits.catchUp();
    }

    @Override
    public @Nullable TransactionStatus annul(TxnId id) {
        var answer = new BlockingReply<Outcome>();
        gateway.write(new Command.VoidTxn(id, gateway.since()), deadline(), answer);
        return switch (take(answer::take)) {
            case Outcome.Applied(_, _, var result) -> TransactionStatus.of(result.verdict());
            case Outcome.NotApplied(var lost) -> throw unavailable("nobody decides now: " + lost);
        };
    }

    @Override
    public CommitResult commitForClient(Effects effects) {
        var last = stage(effects);
        long begin = System.nanoTime();
        var decided = new BlockingReply<Outcome>();
        gateway.write(last, deadline(effects), decided);
        var outcome = awaitOutcome(decided, effects.id());
        times.commit.add(System.nanoTime() - begin);
        return answer(effects.id(), outcome);
    }

    @Override
    public Verdict stageIntents(long txn, int part, List<Intent> some, long bytes) {
        checkNotCutOff();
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
        var command = new RetriedCommand(gateway, stage(effects), timeout);
        return InternalCommits.run(() -> answer(effects.id(), command.await()));
    }

    @Override
    public Pipeline openPipeline() {
        return pacing.open();
    }

    /// Sends the parts of the effects, if they are large, and returns the command that commits
    /// them.
    private Command stage(Effects effects) {
        checkNotCutOff();
        awaitFormat();
        var commands = CommitCommands.of(effects, gateway.since(), this::newId);
        if (commands.size() > 1) {
            var bulk = pacing.open();
            for (var part : commands.subList(0, commands.size() - 1)) {
                bulk.send(part, CommitCommands.PART_BYTES, CommitVerdicts::requireStaged);
            }
            bulk.finish();
        }
        return commands.getLast();
    }

    @Override
    public @Nullable CommitResult commitAsync(
            Effects effects, Author author, Consumer<TransactionStatus> over) {
        checkNotCutOff();
        awaitFormat();
        var id = effects.id();
        var commands = CommitCommands.of(effects, gateway.since(), this::newId);
        if (!(commands.getFirst() instanceof Command.Commit command)) {
            throw new IllegalArgumentException("too large to be promised");
        }
        try {
            var outcome =
                    asyncCommits.write(
                            command, author, deadline(), () -> term() == command.lockTerm(), over);
            return outcome == null ? null : answer(id, outcome);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown(id);
        }
    }

    /// Waits for the commit's outcome. A session that is interrupted now gets "outcome unknown".
    private static Outcome awaitOutcome(BlockingReply<Outcome> decided, TxnId id) {
        try {
            return decided.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknown(id);
        }
    }

    @Override
    public boolean allows(Feature feature) {
        return formats.allows(feature);
    }

    @Override
    public void awaitFormat() {
        if (!deadline().awaitUninterruptibly(POLL, () -> allows(Feature.SQL))) {
            throw unavailable("a member of the cluster runs an older version, without SQL");
        }
    }

    private Deadline deadline() {
        return Deadline.in(timeout);
    }

    private Deadline deadline(Effects effects) {
        long millis = effects.timeoutMillis();
        return millis == 0 ? deadline() : Deadline.in(Duration.ofMillis(millis));
    }

    private interface Answers<T> {
        T take() throws InterruptedException;
    }

    private static <T> T take(Answers<T> answer) {
        try {
            return answer.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SqlException(
                    SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
        }
    }
}
