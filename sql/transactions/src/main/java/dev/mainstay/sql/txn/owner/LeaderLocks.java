package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.DelayedWaiters;
import dev.mainstay.sql.txn.lock.EarlyGrants;
import dev.mainstay.sql.txn.lock.FollowingRequests;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The locks that this node grants while it leads, to its own sessions and to those of other nodes.
/// Thread-safe.
///
/// The invariant: a transaction cannot commit if another transaction may have held one of its locks
/// in the meantime.
///
/// - A commit names the term in which its locks are held, and is void in any other term.
/// - Within a term, the leader annuls another node's commits before it takes that node's locks
///   away: [#revoke].
/// - A new term begins with a grace period, in which the leader grants nothing and the members
///   reclaim the locks of the previous leader. A later reclaim succeeds if the history of the term
///   shows no conflicting lock. [LockTerm] has these rules.
public final class LeaderLocks {
    private static final long POLL_NANOS = 1_000_000;

    /// The polling interval of blocked writers. It is long because all of them poll while the
    /// election needs the processor.
    private static final Duration TURN = Duration.ofMillis(10);

    /// A transaction that neither takes nor releases a lock for this long is assumed to wait for
    /// its client.
    private static final Duration STILL = Duration.ofMillis(200);

    private final ReplicatedStore store;
    private final LocalLockOwners own;
    private final LockTable table;
    private final FollowingRequests following;
    private final CachedLocks cached = new CachedLocks();

    /// The ids of other nodes' open transactions that write to the log, with their newest owners.
    private final Map<Long, Owner> foreign = new ConcurrentHashMap<>();

    /// The number of owners that have begun to write to the log.
    private final AtomicInteger committing = new AtomicInteger();

    /// The newest term in which this node has led. Volatile: written under `this`.
    private volatile LockTerm newest;

    /// The term of node-local locks.
    private final LockTerm everyTerm;

    private final AtomicLong electedTerm = new AtomicLong();

    /// Volatile: written by the thread that hands the leadership over.
    private volatile HandOver handOver = HandOver.NONE;

    private enum HandOver {
        NONE,
        /// Transactions that have not begun to write wait.
        DRAINING,
        /// Commits that call [Owner#guard] wait too.
        SEALED
    }

    /// @param own the owners of this node
    /// @param heapLimit the heap bytes of one owner's row locks at which they spill
    LeaderLocks(
            ReplicatedStore store,
            UnaryOperator<RowPosition> locator,
            LocalLockOwners own,
            TempDirectory temp,
            long heapLimit) {
        table = new LockTable(temp, heapLimit);
        following = new FollowingRequests(table, locator);
        this.own = own;
        everyTerm = new LockTerm(LockTable.EVERY_TERM, store);
        newest = everyTerm;
        this.store = store;
    }

    private LockTerm enter(long number) {
        if (newest.number < number) {
            begin(number);
        }
        var term = newest;
        if (number == 0 || term.number != number) {
            throw new LockOwner.LostException();
        }
        return term;
    }

    private synchronized void begin(long number) {
        if (newest.number >= number) {
            return;
        }
        table.beginTerm(number);
        var term = new LockTerm(number, store);
        newest = term;
        Thread.ofVirtual().name("sql-lock-grace").start(() -> term.runGracePeriod(own));
    }

    /// Begins the grace period as soon as this node leads, renews its lease, and drops the lock
    /// history when it is old. Must be called often; never blocks.
    void followTerm() {
        long number = store.term();
        if (newest.number < number) {
            begin(number);
        } else if (newest.historyEnd.hasPassed()) {
            forgetHistory();
        }
        newest.renewLease(handOver != HandOver.NONE);
        long elected = number == 0 ? store.lockPeers().electedTerm() : 0;
        if (electedTerm.getAndSet(elected) < elected) {
            table.noteElection(elected);
        }
    }

    /// Tells a later leader whether this node has granted a conflicting lock in `term`.
    public PastGrants pastGrants(long term, Map<Key, Integer> locks) {
        boolean mayGrant = store.term() == term || store.lockPeers().electedTerm() == term;
        return mayGrant ? PastGrants.UNKNOWN : table.pastGrants(term, locks);
    }

    /// See [LockPeers#confirmTerm].
    public CompletableFuture<Boolean> confirmTerm(long term) {
        return store.lockPeers().confirmTerm(term);
    }

    /// See [DelayedWaiters#exist].
    public boolean delaysOthers(Collection<Owner> ofNode, Duration patience) {
        var owners = ofNode.stream().map(one -> one.owner).collect(Collectors.toSet());
        return DelayedWaiters.exist(table, owners, patience);
    }

    private synchronized void forgetHistory() {
        if (newest.historyEnd.hasPassed()) {
            table.forgetHistory();
        }
    }

    /// Waits briefly for the grace period to end. Returns false if it has not ended, or another
    /// node leads.
    public boolean awaitServing() {
        return awaitUntil(Deadline.in(STILL), this::isServing);
    }

    /// Whether this node leads, and the members have reclaimed their locks.
    private boolean isServing() {
        followTerm();
        var term = newest;
        return term.number == store.term() && term.grace.getCount() == 0;
    }

    /// Prepares a planned change of leader. Running writers get `patience` to finish, unless they
    /// wait for their clients; new writers wait for the next leader. Then commits are held back
    /// too, so that none is in flight when the term changes. The caller runs the returned action
    /// when the change has succeeded or failed.
    public Runnable prepareSwitchover(Duration patience) {
        var end = Deadline.in(patience);
        awaitUntil(end, this::isServing);
        handOver = HandOver.DRAINING;
        for (long held = table.rowLocks(); held > 0; held = table.rowLocks()) {
            long before = held;
            if (!awaitUntil(Deadline.in(STILL).earlier(end), () -> table.rowLocks() != before)) {
                break;
            }
        }
        handOver = HandOver.SEALED;
        awaitUntil(Deadline.in(STILL), () -> committing.get() == 0);
        return () -> handOver = HandOver.NONE;
    }

    /// Waits for a condition. Returns false at the deadline, or if another node leads.
    private boolean awaitUntil(Deadline end, BooleanSupplier condition) {
        while (store.term() != 0 && !end.hasPassed()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return false;
    }

    /// Creates an owner for a session of this node, which was just seen to lead in `term`.
    LockOwner open(long term, int session) {
        return new Owner(enter(term), session, false);
    }

    /// Creates an owner of node-local locks, which do not depend on who leads.
    public LockOwner openOnNode(int session) {
        return new Owner(everyTerm, session, false);
    }

    /// Creates an owner for a session of another node. Throws [LockOwner.LostException] if this
    /// node does not lead.
    ///
    /// @param term the term in which the other node believes this node to lead; 0 for any
    public Owner openForeign(long term, int session) {
        long now = store.term();
        return new Owner(enter(term == 0 || term == now ? now : 0), session, true);
    }

    /// Creates the cache of weak table locks of another node, as [#openForeign] creates an owner.
    ///
    /// @param recall asks the node to return a table's locks, and must not block
    public CachedLocks.Cache openCache(long term, Consumer<Key> recall) {
        return cached.open(openForeign(term, 0), recall);
    }

    /// Returns true if it is certain that no other node runs the transaction with this id.
    ///
    /// @param term a term of this node whose grace period has ended
    public boolean isAbsentElsewhere(long id, long term) {
        if (foreign.containsKey(id)) {
            return false;
        }
        // The transaction may have left for a leader of which this node has not heard yet.
        store.open(Recency.STRICT).close();
        return store.term() == term;
    }

    /// Whether a member that has missed the grace period may still announce its loads.
    public boolean awaitsLateLoads() {
        return newest.awaitsLateLoads();
    }

    /// Whether a thread that must not block may take free locks and release applied ones now.
    public boolean isPrompt() {
        return newest.number == store.term() && following.isEmpty() && table.isSmall();
    }

    public LockTable.Waits waits() {
        return table.waits();
    }

    /// See [LockTable#blockers].
    public List<Integer> blockers(int session) {
        return table.blockers(session);
    }

    /// See [LockTable#isBlocking].
    public boolean isBlocking(int session) {
        return table.isBlocking(session);
    }

    /// See [LockTable#takeUsedSlots].
    public Set<Key> takeUsedSlots() {
        return table.takeUsedSlots();
    }

    /// See [LockTable#list].
    List<LockStatus> list(IntPredicate sessions) {
        cached.recallAll(store.term());
        return table.list(sessions);
    }

    /// Takes away the locks of another node that is gone or silent. Its lease and commits are
    /// annulled in the log first, so that the node can neither commit under these locks nor reclaim
    /// them from a later leader.
    ///
    /// @param lease see [LockOwner.Tenure]; null if the node has asked for none
    /// @param leaseEnd until when the node may rely on its advisory locks
    public void revoke(@Nullable TxnId lease, Collection<Owner> owners, Deadline leaseEnd) {
        var live = owners.stream().filter(owner -> !owner.isLost()).findAny();
        if (lease != null && live.isPresent()) {
            Annulment.await(store, lease, live.get());
        }
        // Every open writer has an id. Together they need few entries of the log.
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var owner : owners) {
                owner.guarded.forEach(
                        id -> threads.execute(() -> Annulment.await(store, id, owner)));
            }
        }
        for (var owner : owners) {
            assert owner.isForeign : "the leader revokes the locks of its own session";
            if (owner.hasAdvisory && !leaseEnd.hasPassed()) {
                CompletableFuture.delayedExecutor(
                                leaseEnd.remainingNanos(),
                                TimeUnit.NANOSECONDS,
                                Thread::startVirtualThread)
                        .execute(owner::release);
            } else {
                owner.release();
            }
        }
    }

    /// An owner in this node's lock table.
    public final class Owner implements LockOwner {
        private final LockTable.Owner owner;
        private final LockTerm term;
        private final boolean isForeign;

        /// The ids under which another node may commit with these locks.
        private final Set<TxnId> guarded;

        private final AtomicBoolean isCommitting = new AtomicBoolean();

        /// Volatile, like the next field: another node's requests are served by several threads.
        private volatile boolean isWriting;

        private volatile boolean hasAdvisory;

        private Owner(LockTerm term, int session, boolean isForeign) {
            this.owner = new LockTable.Owner(term.number, session);
            this.term = term;
            this.isForeign = isForeign;
            guarded = isForeign ? ConcurrentHashMap.newKeySet() : Set.of();
            owner.stream = isForeign ? this : null;
        }

        /// Lets this owner of another node exchange offers with the owners of the same lock stream:
        /// see [EarlyGrants]. Must precede its first request.
        public void setStream(Object stream) {
            owner.stream = stream;
        }

        @Override
        public Tenure tenure() {
            return new Tenure(term.number, null, 0);
        }

        @Override
        public LockLease lease() {
            return term.lease;
        }

        @Override
        public void confirm() {
            var proof = term.confirm();
            var _ = ClusterWait.of(WaitEvent.READ_BARRIER, LockLease.HOLD).untilDone(proof);
            if (!proof.getNow(false) || isLost()) {
                throw new LostException();
            }
        }

        @Override
        public void setDeadlockTimeout(long millis) {
            owner.deadlockTimeoutMillis = millis;
        }

        @Override
        public void setFirstAsked(@Nullable Long nanos) {
            owner.firstAskedNanos = nanos;
        }

        @Override
        public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
            if (isHeldBack(request)) {
                pauseWhile(() -> isHeldBack(request));
            }
            checkNotLost();
            if (!request.isStrong()) {
                return acquire(request, isWaiting, timeoutNanos);
            }
            return cached.take(
                    request,
                    this,
                    isWaiting,
                    timeoutNanos,
                    this::checkWanted,
                    left -> acquire(request, isWaiting, left));
        }

        /// Whether the owner has asked for more than a read lock.
        public boolean isWriting() {
            return isWriting;
        }

        /// Creates another owner of this owner's node, in the same term.
        public Owner newSibling(int session) {
            return new Owner(term, session, isForeign);
        }

        /// Makes this owner a holder of the modes that it has taken from its node's cache.
        public void inherit(Key locked, int modes) {
            assert isForeign : "an owner on the leader has " + locked + " from a cache";
            isWriting |= modes != 1 << TableLockMode.ACCESS_SHARE;
            table.addHolder(owner, locked, modes);
        }

        @Override
        public @Nullable RowPosition takeFollowing(
                RowPosition row, int mode, boolean isWaiting, long timeoutNanos) {
            return following.acquire(
                    owner, row, mode, request -> take(request, isWaiting, timeoutNanos));
        }

        @Override
        public @Nullable QueuedCommit takeEarly(LockRequest request, long timeoutNanos) {
            return EarlyGrants.accept(owner, () -> take(request, true, timeoutNanos));
        }

        @Override
        public void releaseEarly(QueuedCommit commit) {
            // A switchover should find each row with one holder.
            if (handOver == HandOver.NONE) {
                EarlyGrants.offer(table, owner, commit);
            }
        }

        /// Takes a lock without waiting. Returns false if it would have to wait for anything.
        public boolean takeNow(LockRequest request) {
            checkNotLost();
            return !isHeldBack(request) && !request.isStrong() && acquire(request, false, 0);
        }

        private boolean acquire(LockRequest request, boolean isWaiting, long timeoutNanos) {
            if (request.isWaitForHolders() && isWaiting) {
                // Later holders must see what the waiting session has committed on another node.
                store.awaitCaughtUp();
            }
            assert !term.holdsBack(request)
                    : "term " + term.number + " is not ready for " + request;
            hasAdvisory |= request.isAdvisory();
            isWriting |= !request.isForReading();
            boolean isGranted = table.acquire(owner, request, isWaiting, timeoutNanos);
            // When the term ends, a holder leaves this table and keeps its lock at the next leader.
            // A waiter that is woken by that has not got the lock.
            checkNotLost();
            return isGranted;
        }

        /// Whether the request must wait until a change of leader is complete.
        private boolean isHeldBack(LockRequest request) {
            return term.holdsBack(request)
                    || table.isReserved(request)
                    || (handOver != HandOver.NONE
                            && !isWriting
                            && !request.isForReading()
                            && term.number != LockTable.EVERY_TERM);
        }

        private void checkWanted() {
            checkNotLost();
            table.check(owner);
        }

        /// This is one wait, so that its polls grow rarer while the change of leader lacks a
        /// processor.
        private void pauseWhile(BooleanSupplier mustWait) {
            var wait = ClusterWait.withoutDeadline(WaitEvent.LEADER_SEARCH);
            BooleanSupplier mayGoOn =
                    () -> {
                        checkWanted();
                        return !mustWait.getAsBoolean();
                    };
            var _ =
                    wait.until(nanos ->
                            mayGoOn.getAsBoolean()
                                    || term.grace.await(nanos, TimeUnit.NANOSECONDS));
            var _ = wait.until(TURN, mayGoOn);
        }

        private void checkNotLost() {
            if (isLost()) {
                throw new LostException();
            }
        }

        @Override
        public boolean reclaim(Tenure former, Map<Key, Integer> locks) {
            checkNotLost();
            isWriting = true;
            hasAdvisory |= locks.keySet().stream().anyMatch(LockRequest::isAdvisory);
            owner.former = former;
            return term.wereKept(former, locks, table) && table.reclaim(owner, locks);
        }

        @Override
        public void reduce(Map<Key, Integer> kept) {
            showCommits();
            reduceApplied(kept);
        }

        /// Like [#reduce], once this node has applied the owner's commits.
        public void reduceApplied(Map<Key, Integer> kept) {
            table.reduce(owner, kept);
        }

        /// Waits until this node has applied what a remote owner committed under its locks, since
        /// the next holder must see that.
        private void showCommits() {
            if (isForeign && isWriting) {
                store.catchUp();
            }
        }

        @Override
        public long guard(long number) {
            beginCommit();
            checkNotLost();
            if (isForeign) {
                guarded.add(new TxnId(0, number));
                foreign.put(number, this);
            }
            return term.number;
        }

        /// Counts the commit before it checks for a switchover, so that [#prepareSwitchover] cannot
        /// miss it.
        private void beginCommit() {
            while (true) {
                if (isCommitting.compareAndSet(false, true)) {
                    committing.incrementAndGet();
                }
                if (handOver != HandOver.SEALED) {
                    return;
                }
                endCommit();
                pauseWhile(() -> handOver == HandOver.SEALED);
            }
        }

        private void endCommit() {
            if (isCommitting.compareAndSet(true, false)) {
                committing.decrementAndGet();
            }
        }

        @Override
        public void commitUnder(TxnId id) {
            checkNotLost();
            if (isForeign) {
                guarded.add(id);
            }
        }

        @Override
        public void detach() {
            table.detach(owner);
        }

        @Override
        public void cancel() {
            table.setCancelled(owner, true);
        }

        @Override
        public void resume() {
            table.setCancelled(owner, false);
        }

        @Override
        public void release() {
            showCommits();
            releaseApplied();
        }

        /// Like [#release], once this node has applied the owner's commit.
        public void releaseApplied() {
            try {
                following.moveWaitersOf(owner);
            } finally {
                table.release(owner);
                endCommit();
                guarded.forEach(id -> foreign.remove(id.low(), this));
            }
        }

        @Override
        public @Nullable LockStatus awaited() {
            return table.awaited(owner);
        }

        @Override
        public boolean isLost() {
            return term.isOver();
        }
    }
}
