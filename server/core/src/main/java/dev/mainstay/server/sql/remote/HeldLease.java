package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LeaderLink.NodeStatus;
import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.command.TxnId;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Renews the [LockLease] of a stream to the leader, and notices when the leader falls silent.
/// [GrantedLease] is the leader's side. Thread-safe.
final class HeldLease {

    /// A node that gets no replies stops asking, so that the leader lets its lease end too.
    private static final int UNANSWERED_MAX = 3;

    /// After so many silent intervals the connection is replaced, if Raft still hears the leader.
    private static final int STUCK = 6;

    /// After so many silent intervals the stream is given up.
    private static final int DEAD = 36;

    final LockLease lease = new LockLease(System::nanoTime, () -> false);
    final TxnId id;

    private final LinkStream stream;
    private final OutgoingCall call;

    /// The intervals of [LockLease#RENEWAL] that have begun since the last reply. A pause of this
    /// process counts as one.
    private final AtomicInteger silence = new AtomicInteger();

    /// See [LockOwner.Tenure].
    private final AtomicLong confirmed = new AtomicLong(-1);

    /// This node's status at the last interval. Volatile: written by [#beginInterval].
    private volatile NodeStatus status;

    HeldLease(LinkStream stream, OutgoingCall call, NodeStatus status) {
        this.stream = stream;
        this.call = call;
        this.status = status;
        var random = UUID.randomUUID();
        // Never 0 in the high half, which is reserved for the ids that nodes generate.
        id = new TxnId(random.getMostSignificantBits() | 1, random.getLeastSignificantBits());
    }

    long confirmed() {
        return confirmed.get();
    }

    /// Returns whether the leader has left several renewals unanswered.
    boolean isLeaderSilent() {
        return silence.get() >= UNANSWERED_MAX;
    }

    /// Returns whether the stream was given up for the leader's silence.
    boolean isLeaderDead() {
        return silence.get() > DEAD;
    }

    /// Does the work of one interval. Never blocks.
    void beginInterval(NodeStatus now) {
        status = now;
        // The lease cannot have been annulled before its first request.
        confirmed.compareAndSet(-1, now.revision());
        int silent = silence.getAndIncrement();
        if (silent < UNANSWERED_MAX) {
            var _ = renew();
        } else if (silent == STUCK && now.hearsLeader()) {
            call.reconnect(true);
        } else if (silent == DEAD) {
            stream.retire();
        }
    }

    /// Asks for a renewal. The result fails with [LostException] if the leader grants none.
    CompletableFuture<LinkStream.Response> renew() {
        var now = status;
        var request = new LeaseRenewal(id, now.name(), stream.term(), call.received());
        var renewal = lease.beginRenewal();
        return stream.ping(Op.LEASE, request::write)
                .thenApply(response -> {
                    if (response.code() != LinkProtocol.ResponseCode.DONE) {
                        throw new LostException();
                    }
                    silence.set(0);
                    confirmed.accumulateAndGet(now.revision(), Math::max);
                    check(LeaseRenewal.Reply.read(response.in()));
                    renewal.run();
                    return response;
                });
    }

    private void check(LeaseRenewal.Reply reply) {
        assert !(reply.isGranted() && reply.isRevoked()) : reply;
        call.acknowledge(id, reply.received());
        if (reply.isRevoked()) {
            stream.noteEnd(LinkProtocol.TOO_SLOW);
            stream.retire();
        }
        if (!reply.isGranted()) {
            throw new LostException();
        }
    }
}
