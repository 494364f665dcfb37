package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.sql.txn.owner.LeaderLocks;
import dev.mainstay.sql.txn.store.CommitCommands;
import dev.mainstay.sql.txn.store.LockPeers;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.SharedView;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import dev.mainstay.support.Deadline;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One node without a log: the real store in memory, to which each commit is applied at once.
public final class MemoryReplica implements ReplicatedStore {

    /// Written by tests.
    public volatile boolean isSlowFollower;

    /// Whether the cluster says that it is fenced. Commits succeed all the same.
    public volatile boolean isReadOnly;

    /// The recorded answers are those of PostgreSQL 15. A test sets it before the first session.
    public volatile int initialVersion = 15;

    /// What the node tells clients: its cluster, and the members from itself to the leader.
    public volatile long clusterId = 1;

    public volatile List<String> sqlAddresses = List.of("127.0.0.1:1");

    private static final int FOLD_KEYS = 1_000;

    /// The test's thread writes it.
    private volatile int format = Feature.NEWEST_FORMAT;

    private final ChangeFeed feed;
    private final Store store;
    private final AtomicLong ids;

    /// Of the nodes that share the store.
    private final AtomicLong terms;

    private final AtomicBoolean losesNextAnswer = new AtomicBoolean();
    private final AtomicReference<Runnable> beforeNextCommit = new AtomicReference<>(() -> {});
    private final AtomicLong ingests = new AtomicLong();
    private final AtomicLong proofs = new AtomicLong();

    private final List<MemoryReplica> nodes;

    /// Volatile: set by tests.
    private volatile long term;

    private volatile @Nullable LongSupplier leaseClock;
    private volatile Runnable leaseWait = () -> {};
    private volatile boolean isSilent;
    private volatile boolean isSized;

    /// Volatile: set by tests.
    private volatile int rowBytesMax = ReplicatedStore.super.rowBytesMax();

    /// See [#loseMajority]. Guarded by itself: what was promised since.
    private final List<Held> held = new ArrayList<>();

    /// Closed while no majority answers. Volatile: set by tests.
    private volatile CountDownLatch majority = new CountDownLatch(0);

    /// See [#failProofs]. Volatile, like the next field: set by tests.
    private volatile boolean failsProofs;

    private volatile boolean hasLeader = true;

    /// See [#lag]. Volatile: set by tests.
    private volatile @Nullable SharedView lagging;

    private volatile boolean isDeposed;

    /// How far the cluster's time is ahead of this machine's clock. Volatile: set by tests.
    private volatile long clockAheadMicros;

    private volatile long clockSkewMicros;

    /// Volatile: set by tests.
    private volatile Runnable afterPart = () -> {};

    private @Nullable TransactionManager transactions;
    private @Nullable IntFunction<LockOwner> way;
    private final ReplayControl replay = new ReplayControl(this::open, () -> term() != 0);
    private UnaryOperator<byte[]> counting = question -> question;

    /// Volatile: set by tests.
    private volatile Duration timeout = Duration.ofMinutes(1);

    public MemoryReplica() {
        this(new MemoryByteStore());
    }

    public MemoryReplica(MemoryByteStore bytes) {
        feed = new ChangeFeed(1 << 20);
        store = MvccStore.open(bytes, feed, StoreSettings.DEFAULT);
        ids = new AtomicLong(1L << TxnId.COUNTER_BITS);
        terms = new AtomicLong(1);
        term = 1;
        nodes = new CopyOnWriteArrayList<>(List.of(this));
    }

    /// Another node that has always applied what the first one has.
    public MemoryReplica(MemoryReplica first) {
        feed = first.feed;
        store = first.store;
        ids = first.ids;
        terms = first.terms;
        nodes = first.nodes;
        nodes.add(this);
    }

    /// Returns a transaction manager over a new replica.
    public static TransactionManager standalone() {
        return new MemoryReplica().newTransactionManager();
    }

    /// Creates the transaction manager of this node, which has only one.
    public TransactionManager newTransactionManager() {
        return newTransactionManager(TransactionManager.HEAP_BYTES);
    }

    /// @param heapLimit the bytes at which transactions spill
    public TransactionManager newTransactionManager(long heapLimit) {
        return newTransactionManager(TempDirectory.SYSTEM, heapLimit);
    }

    public TransactionManager newTransactionManager(TempDirectory temp, long heapLimit) {
        transactions = new TransactionManager(this, temp, heapLimit);
        return transactions;
    }

    @Override
    public int rowBytesMax() {
        return rowBytesMax;
    }

    public void setRowBytesMax(int bytes) {
        rowBytesMax = bytes;
    }

    @Override
    public boolean allows(Feature feature) {
        return feature.format() <= format;
    }

    @Override
    public int initialVersion() {
        return initialVersion;
    }

    /// Sets the group's format as this node sees it, as during an upgrade.
    public void setFormat(int format) {
        this.format = format;
    }

    /// By which way places in the locks of the leader are had, if not directly.
    public void setWay(IntFunction<LockOwner> way) {
        this.way = way;
    }

    /// Without any node that leads its own will do.
    @Override
    public LockOwner openRemoteOwner(int session) {
        if (way != null) {
            return way.apply(session);
        }
        var leader = nodes.stream().filter(node -> node.term != 0).findFirst();
        if (leader.isEmpty()) {
            return locks().openOnNode(session);
        }
        var owner = leader.get().locks().openForeign(0, session);
        owner.setStream(this);
        return drawing(owner, leader.get().counting);
    }

    /// Returns an owner that also makes the draws of a batch, as the lock stream does.
    @SuppressWarnings("ReferenceEquality") // an owner is equal only to itself
    private static LockOwner drawing(LockOwner owner, UnaryOperator<byte[]> sequences) {
        InvocationHandler handler =
                (self, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return self == arguments[0];
                    }
                    if (arguments != null && arguments[0] instanceof LockBatch batch) {
                        return batch.take(
                                sequences, one -> owner.take(one, false, 0), owner::reduce);
                    }
                    try {
                        return method.invoke(owner, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        var type = LockOwner.class;
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public List<Integer> remoteBlockers(int session) {
        return nodes.stream()
                .filter(node -> node.term != 0)
                .flatMap(node -> node.locks().blockers(session).stream())
                .toList();
    }

    @Override
    public long termBefore(long number) {
        return number - 1;
    }

    @Override
    public boolean awaitReclaims(long number) {
        for (var node : nodes) {
            if (node.transactions != null && !node.isSilent && !node.equals(this)) {
                node.transactions.lockOwners().reclaimAll();
            }
        }
        return nodes.stream().noneMatch(node -> node.isSilent);
    }

    /// Gives this node a clock for its lock leases, which otherwise never end.
    public void setLeaseClock(LongSupplier clock) {
        leaseClock = clock;
    }

    /// Sets how this node, as a new leader, waits for the leases of earlier terms.
    public void setLeaseWait(Runnable wait) {
        leaseWait = wait;
    }

    @Override
    public LockPeers lockPeers() {
        return new LockPeers() {
            @Override
            public boolean isOnlyVoter() {
                return leaseClock == null;
            }

            @Override
            public long nanoTime() {
                var clock = leaseClock;
                return clock == null ? 0 : clock.getAsLong();
            }

            @Override
            public CompletableFuture<Boolean> confirmTerm(long number) {
                if (isDeposed) {
                    learn();
                }
                return CompletableFuture.completedFuture(term == number && !failsProofs);
            }

            @Override
            public void awaitOlderLeases(long number, Deadline end) {
                leaseWait.run();
            }

            @Override
            public PastGrants pastGrants(long past, Map<Key, Integer> locks) {
                return nodes.stream()
                        .filter(node -> node.transactions != null && !node.isSilent)
                        .map(node -> node.locks().pastGrants(past, locks))
                        .filter(answer -> answer != PastGrants.UNKNOWN)
                        .findAny()
                        .orElse(PastGrants.UNKNOWN);
            }
        };
    }

    /// A new leader does not wait for the locks of this node, as after a failure.
    public void setSilent() {
        isSilent = true;
    }

    @Override
    public boolean remembersOutcomesSince(long revision) {
        return revision >= 0;
    }

    private LeaderLocks locks() {
        return Objects.requireNonNull(transactions).locks();
    }

    @Override
    public byte[] sendSequenceRequest(byte[] question) {
        return nodes.stream()
                .filter(node -> node.term != 0)
                .findFirst()
                .orElseThrow()
                .counting
                .apply(question);
    }

    /// Who counts sequences for the other nodes, while this one leads.
    public void setCounting(UnaryOperator<byte[]> counting) {
        this.counting = counting;
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    public void setTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    /// One node is never enough.
    @Override
    public boolean awaitStandbys(SyncStandbyRule copies, BooleanSupplier goesOn) {
        while (copies.count() > 0) {
            if (!goesOn.getAsBoolean()) {
                return false;
            }
            Thread.onSpinWait();
        }
        return true;
    }

    @Override
    public void catchUp() {
        // All nodes share one store.
        if (term != 0 && !isDeposed) {
            lagging = null;
        }
    }

    @Override
    public @Nullable TransactionStatus annul(TxnId id) {
        awaitMajority();
        return TransactionStatus.of(apply(new Command.VoidTxn(id, store.position().revision())));
    }

    @Override
    public ReplayControl replay() {
        return replay;
    }

    @Override
    public ReadView open(Recency recency) {
        var paused = recency.mode() == Recency.Mode.LOCAL ? replay.view() : null;
        if (paused != null) {
            return paused;
        }
        if (recency.isLinearizable()) {
            proofs.incrementAndGet();
            if (failsProofs) {
                throw new SqlException(SqlState.CANNOT_CONNECT_NOW, "no leader");
            }
            learn();
        }
        return open();
    }

    /// From now on strict reads fail, as without a majority.
    ///
    /// @param isNoticed whether this node knows that it has no leader
    public void failProofs(boolean isNoticed) {
        failsProofs = true;
        hasLeader = !isNoticed;
    }

    public void allowProofs() {
        failsProofs = false;
        hasLeader = true;
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public boolean isSlowFollower() {
        return isSlowFollower;
    }

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    /// From now on snapshots here lack what is committed, until a strict read.
    ///
    /// @param isDeposed whether this node goes on believing that it leads until then
    public void lag(boolean isDeposed) {
        this.isDeposed = isDeposed;
        lagging = new SharedView(store.openReadView());
    }

    private void learn() {
        lagging = null;
        if (isDeposed) {
            isDeposed = false;
            term = 0;
        }
    }

    /// How many views had to contain everything that was acknowledged.
    public long proofs() {
        return proofs.get();
    }

    @Override
    public Feed feed() {
        return feed;
    }

    @Override
    public long lsn() {
        return store.position().lsn();
    }

    @Override
    public long appliedTerm() {
        // A leader that had applied a later term would know that it is deposed.
        return isDeposed ? term : store.position().term();
    }

    @Override
    public ReadView open() {
        var old = lagging;
        return old == null ? store.openReadView() : Objects.requireNonNull(old.join());
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        return store.record(key);
    }

    @Override
    public boolean mayHaveMovedRowsSince(long revision) {
        return store.mayHaveMovedRowsSince(revision);
    }

    @Override
    public boolean hasExistedSince(byte[] key, long revision) {
        return store.hasExistedSince(key, revision);
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        if (!isSized) {
            return 0;
        }
        long bytes = 0;
        try (var view = store.openReadView();
                var rows = view.records(from, to, false)) {
            while (rows.next()) {
                bytes += rows.key().length + rows.value().length;
            }
        }
        return bytes;
    }

    /// Makes [#sizeOf] count the bytes of a range, for which a store in memory has no estimate.
    public void setSized() {
        isSized = true;
    }

    @Override
    public long newId() {
        return ids.incrementAndGet();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public @Nullable TransactionStatus status(TxnId id) {
        return TransactionStatus.of(store.verdict(id));
    }

    /// From now on nobody else answers this node, which leads: what is committed waits. Whoever has
    /// a timeout does not.
    public void loseMajority() {
        majority = new CountDownLatch(1);
    }

    /// The next commit is carried out, but whoever proposed it does not learn that.
    public void loseNextAnswer() {
        losesNextAnswer.set(true);
    }

    /// Forgets the outcomes of the commands before this revision, as after their retention.
    public void forgetOutcomesBefore(long revision) {
        apply(
                new Command.RaiseOutcomeFloor(
                        new TxnId(0, newId()), store.position().revision(), revision));
    }

    /// Moves the recent bound to the newest revision, as 65 MB of other commits would.
    public void passRecentBound() {
        var nowhere = Key.wrap(Arrays.copyOf(new byte[] {Keyspace.SYSTEM}, 13 << 20));
        var expects = List.<Command.Expect>of(new Command.Expect.Absent(nowhere));
        for (int i = 0; i < 5; i++) {
            apply(
                    new Command.Commit(
                            new TxnId(0, newId()), revision(), 0, List.of(), expects, List.of()));
        }
    }

    /// Deletes all history, as after its retention.
    public void forgetHistory() {
        fold(Integer.MAX_VALUE);
        passRecentBound();
        raiseHistoryFloor(revision());
    }

    /// Deletes the history before a revision.
    public void forgetHistoryBefore(long revision) {
        passRecentBound();
        raiseHistoryFloor(revision);
    }

    private void raiseHistoryFloor(long floor) {
        apply(new Command.RaiseHistoryFloor(new TxnId(0, newId()), revision(), floor));
    }

    /// Lets all history expire, as the leader does while the recent bound keeps it stored.
    public void expireHistory() {
        var value = HistoryHorizon.encode(revision());
        apply(
                new Command.PutSetting(
                        new TxnId(0, newId()), revision(), HistoryHorizon.EXPIRED, value, null));
    }

    /// Sets what happens while the next commit is on its way to the log.
    public void beforeNextCommit(Runnable action) {
        beforeNextCommit.set(action);
    }

    /// The others answer again.
    ///
    /// @param isLate whether they have had another leader meanwhile, who knew nothing of what waits
    public void findMajority(boolean isLate) {
        if (isLate) {
            setStandby(false);
        }
        synchronized (held) {
            for (var one : held) {
                var status = commitNow(one.effects) == CommitResult.COMMITTED;
                one.over.accept(status ? TransactionStatus.COMMITTED : TransactionStatus.ABORTED);
            }
            held.clear();
            majority.countDown();
        }
    }

    private record Held(Effects effects, Consumer<TransactionStatus> over) {}

    @Override
    public @Nullable CommitResult commitAsync(
            Effects effects, SessionAsyncCommits.Author author, Consumer<TransactionStatus> over) {
        synchronized (held) {
            if (majority.getCount() > 0) {
                held.add(new Held(effects, over));
                return null;
            }
        }
        return commitNow(effects);
    }

    /// This node, which does not lead.
    public MemoryReplica standby() {
        setStandby(true);
        return this;
    }

    /// As if another node led from now on, or this one again.
    public void setStandby(boolean isStandby) {
        synchronized (store) {
            term = isStandby ? 0 : terms.incrementAndGet();
        }
    }

    @Override
    public CommitResult commitForClient(Effects effects, Runnable queued) {
        // Nothing keeps the order of the commits here, so a successor may overtake this one.
        var before = beforeNextCommit.getAndSet(() -> {});
        queued.run();
        before.run();
        if (losesNextAnswer.getAndSet(false)) {
            commitNow(effects);
            throw new SqlException(SqlState.TRANSACTION_RESOLUTION_UNKNOWN, "no answer");
        }
        synchronized (held) {
            if (majority.getCount() > 0 && effects.timeoutMillis() != 0) {
                held.add(new Held(effects, _ -> {}));
                throw new SqlException(SqlState.TRANSACTION_RESOLUTION_UNKNOWN, "no answer");
            }
        }
        awaitMajority();
        return commitNow(effects);
    }

    /// Holds a few commands back, and then applies the last one first.
    @Override
    public Pipeline openPipeline() {
        var inFlight = new ArrayDeque<Runnable>();
        return new Pipeline() {
            @Override
            public void send(Command command, long bytes, Consumer<Verdict> check) {
                ingests.addAndGet(command instanceof Command.Ingest ? 1 : 0);
                inFlight.push(() -> check.accept(apply(command)));
                if (inFlight.size() > 3) {
                    finish();
                }
            }

            @Override
            public void finish() {
                awaitMajority();
                while (!inFlight.isEmpty()) {
                    inFlight.pop().run();
                }
            }
        };
    }

    /// How many `Ingest` commands this node has proposed.
    public long ingests() {
        return ingests.get();
    }

    private void awaitMajority() {
        try {
            majority.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public Verdict stageIntents(long txn, int part, List<Intent> intents, long bytes) {
        awaitMajority();
        while (part == 0
                && store.intentSets().stream().filter(IntentSet::isCommitted).count() > 2) {
            fold(FOLD_KEYS);
        }
        Verdict verdict;
        do {
            verdict =
                    apply(new StageIntents(new TxnId(0, newId()), revision(), txn, part, intents));
        } while (verdict instanceof Verdict.Postponed);
        afterPart.run();
        return verdict;
    }

    /// Sets what happens after each part of a large transaction is staged.
    public void setAfterPart(Runnable afterPart) {
        this.afterPart = afterPart;
    }

    @Override
    public void discardIntents(long txn) {
        apply(new DiscardIntents(new TxnId(0, newId()), revision(), txn));
    }

    /// Returns the large transactions that have intents.
    public List<IntentSet> intentSets() {
        return store.intentSets();
    }

    /// Folds so many intents, if any are committed. Otherwise intents are folded only as later
    /// transactions commit, so that tests read them.
    public void fold(int keys) {
        store.intentSets().stream()
                .filter(IntentSet::isCommitted)
                .findFirst()
                .ifPresent(set ->
                        apply(new FoldIntents(new TxnId(0, newId()), revision(), set.txn(), keys)));
    }

    private long revision() {
        return store.position().revision();
    }

    private CommitResult commitNow(Effects effects) {
        learn();
        fold(effects.purged() == null ? FOLD_KEYS : Integer.MAX_VALUE);
        var verdict = (Verdict) new Verdict.Done(1, true);
        for (var command : CommitCommands.of(effects, store.position().revision(), this::newId)) {
            do {
                verdict = apply(command);
            } while (verdict instanceof Verdict.Postponed);
        }
        return switch (verdict) {
            case Verdict.Committed _, Verdict.Done _ -> CommitResult.COMMITTED;
            case Verdict.Failed(var failure, _) when failure == Verdict.Failure.WRONG_TERM ->
                    CommitResult.WRONG_TERM;
            case Verdict.Failed(var failure, _) when failure == Verdict.Failure.REQUEST_TOO_LARGE ->
                    throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "too much at once");
            case Verdict.Conflict _, Verdict.Failed _, Verdict.Voided _ -> CommitResult.CONFLICT;
            default -> throw new AssertionError(verdict);
        };
    }

    public void setClocks(Duration clusterAhead, Duration nodeSkew) {
        clockAheadMicros = clusterAhead.toNanos() / 1_000;
        clockSkewMicros = nodeSkew.toNanos() / 1_000;
    }

    @Override
    public long clusterMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + clockAheadMicros;
    }

    @Override
    public long clockSkewMicros() {
        return clockSkewMicros;
    }

    private Verdict apply(Command command) {
        synchronized (store) {
            var encoded = List.of(ByteBuffer.wrap(CommandCodec.encode(command)));
            long index = store.position().index() + 1;
            long micros = clusterMicros();
            return store.apply(index, terms.get(), micros, encoded, _ -> true).getFirst().verdict();
        }
    }
}
