package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader's side of another node's [LockLease]: decides when that node loses its locks.
/// Thread-safe.
///
/// **The rule:** a node that is slow or silent, and delays a session of another node, is revoked.
/// The leader does not ask the node first, because it annuls the node's commits before it frees a
/// lock.
///
/// | from | to | when |
/// |---|---|---|
/// | SOUND | SUSPECT | the node has been slow for [#PATIENCE], or silent for [#SILENCE] |
/// | SUSPECT | SOUND | the node is neither slow nor silent any more |
/// | SUSPECT | REVOKED | the node blocks a request that has waited for [#PATIENCE] |
/// | SUSPECT | REVOKED | the node has been silent for [LockLease#WAIT], so its lease has run out |
/// | SOUND, SUSPECT | REVOKED | all ports of the node refuse connections, or the stream fails |
/// | SOUND, SUSPECT | RETURNED | the node closes the stream |
///
/// REVOKED and RETURNED are final, and the stream ends with them. [RemoteNode] then frees the
/// node's locks: advisory locks when the node can no longer rely on them ([#end]), all others at
/// once.
///
/// Time is counted in ticks, each of which lasts at least [#TICK]. So a pause of this process
/// counts as one tick, and costs no node its locks.
final class GrantedLease {
    private static final Logger LOG = LoggerFactory.getLogger(GrantedLease.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// Longer than [HeldLease] takes to replace a connection that swallows its messages.
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private enum State {
        SOUND,
        SUSPECT,
        REVOKED,
        RETURNED;

        boolean isFinal() {
            return this == REVOKED || this == RETURNED;
        }
    }

    final TxnId id;

    private final String member;
    private final RemoteSessionService.LocalLog members;
    private final RemoteNodeLocks locks;

    /// Volatile: written by [#moveTo].
    private volatile State state = State.SOUND;

    /// Volatile: written by the event loop.
    private volatile boolean isConnected = true;

    /// Belongs to the thread of [#awaitEnd].
    private long slowTicks;

    /// The ticks since the last reply. Guarded by `this`, like the next two fields.
    private long silentTicks;

    private Future<?> lastReply = CompletableFuture.completedFuture(true);
    private Deadline promisedEnd = Deadline.now();

    GrantedLease(
            TxnId id, String member, RemoteSessionService.LocalLog members, RemoteNodeLocks locks) {
        this.id = id;
        this.member = member;
        this.members = members;
        this.locks = locks;
    }

    /// Promises to keep the node's advisory locks for [LockLease#WAIT]. Throws [LostException] if
    /// the lease is over.
    synchronized void renew() {
        if (isOver()) {
            throw new LostException();
        }
        silentTicks = 0;
        promisedEnd = Deadline.in(LockLease.WAIT);
    }

    /// @param reply completes when the last renewal is answered
    synchronized void noteReply(Future<?> reply) {
        lastReply = reply;
    }

    boolean isOver() {
        return state.isFinal();
    }

    void setConnected(boolean isConnected) {
        this.isConnected = isConnected;
    }

    /// Ends a lease that the node has given up.
    synchronized void takeBack() {
        if (!isOver()) {
            moveTo(State.RETURNED);
        }
    }

    /// Revokes the lease unless it is over, and returns until when the node may rely on its
    /// advisory locks.
    synchronized Deadline end() {
        if (!isOver()) {
            moveTo(State.REVOKED);
        }
        return state == State.RETURNED ? Deadline.now() : promisedEnd;
    }

    private void moveTo(State next) {
        assert Thread.holdsLock(this) && !isOver()
                : "the lease of " + member + " goes from " + state + " to " + next;
        state = next;
    }

    /// Watches the other node, and returns when the lease is over. Returns whether the node is
    /// revoked for being slow.
    boolean awaitEnd() {
        while (true) {
            var _ = Deadline.in(TICK).awaitUninterruptibly(TICK, () -> false);
            if (isOver()) {
                return false;
            }
            slowTicks = members.isSlow(member) ? slowTicks + 1 : 0;
            countTick();
            if (state == State.SUSPECT && locks.delaysOthers(PATIENCE)) {
                var _ = end();
                LOG.warn(
                        "{} is {}, and keeps other nodes waiting: its sessions lose their locks",
                        member,
                        isSlow() ? "slow" : "silent");
                return isSlow();
            }
            if (!isConnected && isProbeDue() && members.seemsDead(member)) {
                var _ = end();
                return false;
            }
        }
    }

    private synchronized void countTick() {
        if (isOver()) {
            return;
        }
        // A node stops asking while it gets no replies, which is no fault of that node.
        silentTicks = lastReply.isDone() ? silentTicks + 1 : 0;
        if (!exceeds(silentTicks, LockLease.WAIT)) {
            moveTo(isSlow() || exceeds(silentTicks, SILENCE) ? State.SUSPECT : State.SOUND);
            return;
        }
        assert state == State.SUSPECT && promisedEnd.hasPassed()
                : "a lease that is " + state + " runs out " + promisedEnd.remaining() + " early";
        moveTo(State.REVOKED);
        if (locks.hasOwners()) {
            LOG.warn(
                    "{} has been silent for {} s: its sessions lose their locks",
                    member,
                    LockLease.WAIT.toSeconds());
        }
    }

    private boolean isSlow() {
        return exceeds(slowTicks, PATIENCE);
    }

    private static boolean exceeds(long ticks, Duration limit) {
        return ticks > limit.dividedBy(TICK);
    }

    /// A probe may take longer than a tick, so probes stop before they prolong the lease much.
    private synchronized boolean isProbeDue() {
        return promisedEnd.remaining().compareTo(LockLease.HOLD) > 0;
    }
}
