package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.DelayedWaiters;
import dev.mainstay.sql.txn.lock.FollowingRequests;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.PastGrants;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The locks that this node grants while it leads, to its own sessions and to those of other nodes.
/// Each of their owners is a [LeaderLockOwner]. Thread-safe.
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
    private static final Duration POLL = Duration.ofMillis(1);
    private static final Duration SERVING_WAIT = Duration.ofMillis(200);

    final ReplicatedStore store;
    final LockTable table;
    final FollowingRequests following;
    final CachedLocks cached = new CachedLocks();
    final SwitchoverDrain drain;

    /// The ids of other nodes' open transactions that write to the log, with their newest owners.
    final Map<Long, LeaderLockOwner> foreign = new ConcurrentHashMap<>();

    private final LocalLockOwners own;

    /// The newest term in which this node has led. Volatile: written under `this`.
    private volatile LockTerm newest;

    /// The term of node-local locks.
    private final LockTerm everyTerm;

    private final AtomicLong electedTerm = new AtomicLong();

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
        drain = new SwitchoverDrain(store, table);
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
        Threads.virtual("sql-lock-grace").start(() -> term.runGracePeriod(own));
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
        newest.renewLease(drain.isUnderWay());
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
    public boolean delaysOthers(Collection<LeaderLockOwner> ofNode, Duration patience) {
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
        return awaitServing(Deadline.in(SERVING_WAIT));
    }

    private boolean awaitServing(Deadline end) {
        return end.awaitUninterruptibly(POLL, () -> store.term() == 0 || isServing())
                && isServing();
    }

    /// Whether this node leads, and the members have reclaimed their locks.
    private boolean isServing() {
        followTerm();
        var term = newest;
        return term.number == store.term() && term.grace.getCount() == 0;
    }

    /// Prepares a planned change of leader: see [SwitchoverDrain]. The caller runs the returned
    /// action when the change has succeeded or failed.
    ///
    /// @param patience how long running writers may take to finish
    public Runnable prepareSwitchover(Duration patience) {
        var end = Deadline.in(patience);
        var _ = awaitServing(end);
        return drain.run(end);
    }

    /// Creates an owner for a session of this node, which was just seen to lead in `term`.
    LockOwner open(long term, int session) {
        return new LeaderLockOwner(this, enter(term), session, false);
    }

    /// Creates an owner of node-local locks, which do not depend on who leads.
    public LockOwner openOnNode(int session) {
        return new LeaderLockOwner(this, everyTerm, session, false);
    }

    /// Creates an owner for a session of another node. Throws [LockOwner.LostException] if this
    /// node does not lead.
    ///
    /// @param term the term in which the other node believes this node to lead; 0 for any
    public LeaderLockOwner openForeign(long term, int session) {
        long now = store.term();
        return new LeaderLockOwner(this, enter(term == 0 || term == now ? now : 0), session, true);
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

    /// Takes away the locks of another node. Its lease and commits are annulled in the log first,
    /// so that the node can neither commit under these locks nor reclaim them from a later leader.
    ///
    /// @param lease see [LockOwner.Tenure]; null if the node has asked for none
    /// @param leaseEnd until when the node may rely on its advisory locks
    public void revoke(
            @Nullable TxnId lease, Collection<LeaderLockOwner> owners, Deadline leaseEnd) {
        var live = owners.stream().filter(owner -> !owner.isLost()).findAny();
        if (lease != null && live.isPresent()) {
            Annulment.await(store, lease, live.get());
        }
        // Every open writer has an id. Together they need few entries of the log.
        try (var threads = Threads.virtual("sql-annulment").scope()) {
            for (var owner : owners) {
                owner.guarded.forEach(
                        id -> threads.execute(() -> Annulment.await(store, id, owner)));
            }
        }
        owners.forEach(owner -> owner.releaseRevoked(leaseEnd));
    }
}
