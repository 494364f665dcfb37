package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LeaderLink.NodeStatus;
import dev.mainstay.server.sql.remote.LeaderLink.Visibility;
import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A lock owner of this node in the lock table of the leader, which is another node.
///
/// While the cluster is being upgraded the leader may be of an older build. It then gets only the
/// messages that it knows: it answers no release, and locks cannot be reclaimed from it.
final class RemoteLockOwner implements LockOwner {
    /// How long a release waits for its response. If the stream is lost, the lease frees the locks.
    private static final long RELEASE_MILLIS = 2_000;

    private final LinkStream stream;
    private final Visibility visibility;
    private final long number;
    private final int session;
    private final boolean isLeaderNew;
    private final boolean sendsDeadlockTimeout;

    /// The `deadlock_timeout` that the leader has for this owner.
    private long deadlockMillis = DEFAULT_DEADLOCK_MILLIS;

    /// Lock requests that were sent and are not yet awaited, see [#takePipelined].
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();

    private record Sent(LockRequest request, CompletableFuture<LinkStream.Response> answer) {}

    /// The lock being waited for. Volatile, like the next field: other threads read them.
    private volatile @Nullable LockStatus asked;

    private volatile boolean isLost;

    RemoteLockOwner(LinkStream stream, int session, NodeStatus status, Visibility visibility) {
        this.stream = stream;
        this.session = session;
        this.isLeaderNew = status.hasLockTerms();
        this.sendsDeadlockTimeout = status.areDeadlockTimeoutsSent();
        this.visibility = visibility;
        this.number = stream.newNumber();
        if (isLeaderNew) {
            sendOneWay(Op.OPEN, out -> out.int64(stream.term()).int64(session));
        }
    }

    @Override
    public Tenure tenure() {
        return stream.tenure();
    }

    @Override
    public void setDeadlockTimeout(long millis) {
        if (sendsDeadlockTimeout && millis != deadlockMillis) {
            deadlockMillis = millis;
            sendOneWay(Op.DEADLOCK_TIMEOUT, out -> out.int64(millis));
        }
    }

    @Override
    public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
        long revision = revision(begin(request, isWaiting, timeoutNanos));
        if (revision < 0) {
            return false;
        }
        visibility.await(revision);
        return true;
    }

    @Override
    public @Nullable RowPosition takeFollowing(
            RowPosition row, int mode, boolean isWaiting, long timeoutNanos) {
        Consumer<ByteSink> fields =
                out ->
                        LinkProtocol.write(
                                row, out.int8(mode).int8(isWaiting ? 1 : 0).int64(timeoutNanos));
        var request = new LockRequest(row.key(), mode);
        var answer = answer(new Sent(request, begin(Op.TAKE_FOLLOWING, fields, 0)));
        if (!answer.flag()) {
            return null;
        }
        visibility.await(answer.int64());
        return LinkProtocol.rowPosition(answer);
    }

    @Override
    public List<LockRequest> takeFree(List<LockRequest> requests) {
        var taken = new ArrayList<LockRequest>();
        long newest = 0;
        for (var sent : requests.stream().map(request -> begin(request, false, 0)).toList()) {
            long revision = revision(sent);
            if (revision >= 0) {
                taken.add(sent.request);
                newest = Math.max(newest, revision);
            }
        }
        visibility.await(newest);
        return taken;
    }

    private Sent begin(LockRequest request, boolean isWaiting, long timeoutNanos) {
        return new Sent(
                request,
                begin(
                        isLeaderNew ? Op.TAKE_EXACT : Op.TAKE,
                        out ->
                                out.int8(
                                                isLeaderNew
                                                        ? request.mode()
                                                        : LinkProtocol.olderMode(request))
                                        .int8(request.isTable() ? 1 : 0)
                                        .int8(isWaiting ? 1 : 0)
                                        .int64(timeoutNanos)
                                        .raw(request.key().bytes()),
                        0));
    }

    /// Waits for a lock. Returns a revision that contains the previous holder's writes, or -1 if
    /// the lock was not free.
    private long revision(Sent sent) {
        var answer = answer(sent);
        return answer.flag() ? answer.int64() : -1;
    }

    private ByteSource answer(Sent sent) {
        asked = new LockStatus(session, sent.request, System.currentTimeMillis());
        try {
            return await(sent.answer).in();
        } finally {
            asked = null;
        }
    }

    @Override
    public boolean takePipelined(LockRequest request, long timeoutNanos) {
        inFlight.add(begin(request, true, timeoutNanos));
        return true;
    }

    @Override
    public void awaitPipelined(boolean isWanted) {
        if (!isWanted) {
            giveUp();
            return;
        }
        long revision = 0;
        while (!inFlight.isEmpty()) {
            revision = Math.max(revision, revision(inFlight.remove()));
        }
        visibility.await(revision);
    }

    private void giveUp() {
        if (inFlight.isEmpty()) {
            return;
        }
        cancel();
        while (!inFlight.isEmpty()) {
            try {
                revision(inFlight.remove());
            } catch (LostException | SqlException _) {
                // The lock was not free.
            }
        }
        resume();
    }

    @Override
    public boolean reclaim(Tenure former, Map<Key, Integer> locks) {
        if (!isLeaderNew) {
            return false;
        }
        for (var piece : LinkProtocol.encodeLocks(locks)) {
            if (!call(Op.RECLAIM, out -> LinkProtocol.write(former, out).raw(piece)).in().flag()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void reduce(Map<Key, Integer> kept) {
        if (isLeaderNew) {
            LinkProtocol.encodeLocks(kept)
                    .forEach(piece -> confirm(Op.REDUCE, out -> out.raw(piece)));
            return;
        }
        // An older leader can only move whole keys, to an owner that then ends.
        long target = stream.newNumber();
        kept.forEach((key, modes) -> {
            if (modes == 0) {
                sendOneWay(Op.HAND_OVER, out -> out.varint(target).raw(key.bytes()));
            }
        });
        stream.sendOneWay(Op.RELEASE, out -> out.varint(target));
    }

    @Override
    public long guard(long id, byte[] descriptor) {
        return call(Op.GUARD, out -> out.int64(id).raw(descriptor)).in().int64();
    }

    @Override
    public void commitUnder(TxnId id) {
        call(Op.COMMIT_UNDER, out -> out.int64(id.high()).int64(id.low()));
    }

    @Override
    public void detach() {
        if (isLeaderNew) {
            sendOneWay(Op.DETACH, _ -> {});
        }
    }

    @Override
    public void cancel() {
        if (!isLost) {
            sendOneWay(Op.CANCEL, _ -> {});
        }
    }

    @Override
    public void resume() {
        if (!isLost) {
            sendOneWay(Op.RESUME, _ -> {});
        }
    }

    @Override
    public void release() {
        boolean isAwaited = isLeaderNew && !isLost;
        isLost = true;
        if (isAwaited) {
            confirm(Op.RELEASE, _ -> {});
        } else {
            sendOneWay(Op.RELEASE, _ -> {});
        }
    }

    @Override
    public @Nullable LockStatus awaited() {
        return asked;
    }

    @Override
    public boolean isLost() {
        return isLost || stream.isBroken();
    }

    private void sendOneWay(Op op, Consumer<ByteSink> fields) {
        stream.sendOneWay(op, out -> fields.accept(out.varint(number)));
    }

    private CompletableFuture<LinkStream.Response> begin(
            Op op, Consumer<ByteSink> fields, long millis) {
        return stream.callAsync(op, out -> fields.accept(out.varint(number)), millis);
    }

    private LinkStream.Response call(Op op, Consumer<ByteSink> fields) {
        return await(begin(op, fields, 0));
    }

    /// Sends a request that cannot fail, and waits until the leader has done it or is unreachable.
    private void confirm(Op op, Consumer<ByteSink> fields) {
        try {
            LinkStream.await(begin(op, fields, RELEASE_MILLIS));
        } catch (LostException | SqlException _) {
            // The message arrives later, or the leader frees all locks of this link.
        }
    }

    private LinkStream.Response await(CompletableFuture<LinkStream.Response> answer) {
        try {
            return LinkStream.await(answer);
        } catch (LostException e) {
            isLost = true;
            throw e;
        }
    }
}
