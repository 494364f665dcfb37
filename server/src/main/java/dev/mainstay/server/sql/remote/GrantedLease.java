package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's side of another node's [LockLease]: decides when that node's locks are revoked.
/// Thread-safe.
///
/// Time is counted in ticks, each of which lasts at least [#TICK]. So a pause of this process
/// counts as one tick, and costs no node its locks.
final class GrantedLease {
    private static final Logger LOG = LoggerFactory.getLogger(GrantedLease.class);
    private static final Duration TICK = Duration.ofMillis(100);

    /// A node that is slow for fewer ticks is not evicted, unless it is impaired.
    private static final int SLOW_TICKS = 12;

    /// A node that is silent for more ticks after a reply may be dead, and would keep a row until
    /// its lease ends.
    private static final int SUSPECT_TICKS = 8;

    /// A node that was told of its eviction gets so many ticks to give up its locks. Its answer
    /// takes the network for which it may have been evicted, and can be lost.
    private static final int SURRENDER_TICKS = 8;

    /// A slow node may keep a session of another node waiting for this time.
    private static final Duration TOLERATED_WAIT = Duration.ofMillis(500);

    /// A node whose only fault is a somewhat slow network gets time for a short transaction.
    private static final Duration TOLERATED_NETWORK_WAIT = Duration.ofSeconds(3);

    final TxnId id;

    private final RemoteSessionService.LocalLog members;
    private final RemoteNodeLocks locks;

    /// Belongs to the thread of [#awaitEnd].
    private long slowTicks;

    /// Guarded by `this`, like the next four fields.
    private long silentTicks;

    /// The silent ticks since the last reply. A node stops asking while it gets no replies.
    private long unexplainedTicks;

    /// The ticks since a renewal was last refused for the eviction; -1 before the first refusal.
    private long refusedTicks = -1;

    private Future<?> lastReply = CompletableFuture.completedFuture(true);

    private Deadline promisedEnd = Deadline.now();

    /// The last request; null for a node of release 0.4. Volatile, like the next two: written under
    /// `this`.
    private volatile @Nullable LeaseRenewal last;

    private volatile boolean isEvicted;
    private volatile boolean isOver;

    /// Volatile: written by the event loop.
    private volatile boolean isConnected = true;

    GrantedLease(TxnId id, RemoteSessionService.LocalLog members, RemoteNodeLocks locks) {
        this.id = id;
        this.members = members;
        this.locks = locks;
    }

    /// Promises to keep the locks for [LockLease#WAIT]. Returns false if the node is evicted, and
    /// throws [LostException] if its locks are being revoked.
    synchronized boolean renew(@Nullable LeaseRenewal request) {
        if (isOver) {
            throw new LostException();
        }
        if (isEvicted) {
            refusedTicks = 0;
        } else {
            last = request;
            silentTicks = 0;
            unexplainedTicks = 0;
            promisedEnd = Deadline.in(LockLease.WAIT);
        }
        return !isEvicted;
    }

    /// @param reply completes when the last renewal is answered
    synchronized void noteReply(Future<?> reply) {
        lastReply = reply;
    }

    boolean canReconnect() {
        return last != null && !isOver;
    }

    void setConnected(boolean isConnected) {
        this.isConnected = isConnected;
    }

    /// Ends a lease that the node has given up.
    synchronized void waive() {
        isOver = true;
        promisedEnd = Deadline.now();
    }

    /// Refuses further renewals, and returns until when the node may rely on its advisory locks. A
    /// node of release 0.4 gives them up with its stream.
    synchronized Deadline end() {
        isOver = true;
        return last == null ? Deadline.now() : promisedEnd;
    }

    /// Watches the other node, and returns when the lease is over or this node stops.
    void awaitEnd(BooleanSupplier isStopping) {
        while (!isOver && !isStopping.getAsBoolean()) {
            var _ = Deadline.in(TICK).awaitUninterruptibly(TICK, () -> false);
            countTick();
            var node = last;
            if (node != null && !isOver) {
                check(node);
            }
        }
    }

    private synchronized void countTick() {
        unexplainedTicks = lastReply.isDone() ? unexplainedTicks + 1 : 0;
        if (refusedTicks >= 0 && lastReply.isDone() && ++refusedTicks > SURRENDER_TICKS) {
            isOver = true;
        }
        if (++silentTicks > LockLease.WAIT.dividedBy(TICK) && !isOver) {
            assert promisedEnd.hasPassed() : "a lease ends " + promisedEnd.remaining() + " early";
            isOver = true;
            if (locks.hasOwners()) {
                LOG.warn(
                        "another node has been silent for {} s: its sessions lose their locks",
                        LockLease.WAIT.toSeconds());
            }
        }
    }

    private synchronized boolean isSuspect() {
        return unexplainedTicks > SUSPECT_TICKS;
    }

    private void check(LeaseRenewal node) {
        if (isSuspect()) {
            locks.letOthersPass();
        }
        slowTicks = members.isSlow(node.member()) ? slowTicks + 1 : 0;
        if ((isSuspect() && members.isRemoved(node.member()))
                || (!isConnected && isProbeDue() && members.seemsDead(node.member()))) {
            var _ = end();
        } else if (!isEvicted && doesHarm(node)) {
            evict(node.member());
        }
    }

    private boolean doesHarm(LeaseRenewal node) {
        if (slowTicks > SLOW_TICKS || (slowTicks > 0 && members.isImpaired(node.member()))) {
            return locks.delaysOthers(node.isBehind(), TOLERATED_WAIT);
        }
        // Such a node lags by each of its round trips, and a large commit takes many.
        return members.hasSlowNetwork(node.member())
                && locks.delaysOthers(true, TOLERATED_NETWORK_WAIT);
    }

    /// A probe may take longer than a tick, so probes stop before they prolong the lease much.
    private synchronized boolean isProbeDue() {
        return promisedEnd.remaining().compareTo(LockLease.HOLD) > 0;
    }

    private synchronized void evict(String member) {
        isEvicted = true;
        LOG.warn("{} lags, and keeps other nodes waiting: its sessions lose their locks", member);
    }
}
