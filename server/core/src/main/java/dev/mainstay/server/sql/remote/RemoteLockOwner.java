package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LeaderLink.LocalStore;
import dev.mainstay.server.sql.remote.LeaderLink.NodeStatus;
import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A lock owner of this node in the lock table of the leader, which is another node.
///
/// The leader learns of the owner with its first request, or when a lock that it has taken from the
/// [LockCache] is recalled. So a transaction that only reads usually sends nothing.
final class RemoteLockOwner implements LockOwner {
    private final LinkStream stream;
    private final LocalStore store;
    private final LagRefusal refusal;
    private final long number;
    private final int session;

    /// Completes when the leader has answered the requests that the session has given up. The
    /// leader may grant such a request late, so later requests and reductions must follow it.
    private CompletableFuture<?> abandoned = CompletableFuture.completedFuture(true);

    private boolean mustCatchUp;

    private long deadlockMillis = DEFAULT_DEADLOCK_MILLIS;
    private @Nullable Long firstAskedNanos;

    /// Whether the deadlock timeout or the age of the request has yet to be sent to the leader.
    private boolean hasNewTimes;

    /// Whether the leader knows this owner. Guarded by the monitor of the stream's cache.
    private boolean isOpen;

    /// The id that [Op#OPEN_WRITER] has named, or 0.
    private long commitId;

    /// The id of [#expectCommitUnder], and that id if it was sent with `commitId`.
    private @Nullable TxnId expectedId;

    private @Nullable TxnId sentId;

    /// Whether the leader has answered a request for a lock since, and so guards `commitId` and
    /// `sentId`.
    private boolean isGuarded;

    private boolean isCommitIdUsed;

    /// The last [Op#RELEASE_COMMITTED]. Volatile: any thread may release the owner.
    private volatile @Nullable Release release;

    private record Release(TxnId commit, CompletableFuture<LinkStream.Response> answer) {}

    /// Lock requests that were sent and are not yet awaited, see [#takePipelined].
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();

    /// @param followsId whether the request was sent after `commitId`
    private record Sent(
            LockRequest request,
            CompletableFuture<LinkStream.Response> answer,
            boolean followsId) {}

    /// The lock being waited for. Volatile, like the next field: other threads read them.
    private volatile @Nullable LockStatus asked;

    private volatile boolean isLost;

    RemoteLockOwner(
            LinkStream stream,
            int session,
            NodeStatus status,
            LocalStore store,
            LagRefusal refusal) {
        this.refusal = refusal;
        this.mustCatchUp = status.isSlow();
        this.stream = stream;
        this.session = session;
        this.store = store;
        this.number = stream.newNumber();
    }

    /// Makes this owner known to the leader, unless it is, and returns its number. Any thread.
    long open() {
        synchronized (stream.cache) {
            if (!isOpen) {
                stream.sendOneWay(Op.OPEN, this::describe);
            }
            isOpen = true;
            return number;
        }
    }

    private ByteSink describe(ByteSink out) {
        return out.varint(number).int64(stream.term()).int64(session);
    }

    private void describeWriter(ByteSink out) {
        describe(out).int64(commitId);
        if (sentId != null) {
            out.int64(sentId.high()).int64(sentId.low());
        }
    }

    /// Tells the leader what it must know before a request for a lock. An owner that locks a row
    /// will probably commit, and names an id now to save the round trip of [#guard].
    private void prepare(boolean isForRow) {
        if (isForRow && commitId == 0) {
            commitId = store.tryNewId();
            if (commitId != 0) {
                sentId = expectedId;
                synchronized (stream.cache) {
                    stream.sendOneWay(Op.OPEN_WRITER, this::describeWriter);
                    isOpen = true;
                }
            }
        }
        if (hasNewTimes) {
            hasNewTimes = false;
            long waited = firstAskedNanos == null ? 0 : System.nanoTime() - firstAskedNanos;
            sendOneWay(Op.DEADLOCK_TIMEOUT, out -> out.int64(deadlockMillis).int64(waited));
        }
    }

    @Override
    public Tenure tenure() {
        return stream.tenure();
    }

    @Override
    public LockLease lease() {
        return stream.lease().lease;
    }

    @Override
    public void confirm() {
        var _ = stream.awaitLeader(stream.lease().renew());
    }

    /// Waits until a request may be sent. A lagging node must not win a row or an advisory lock
    /// that it cannot use at once.
    private void admit(LockRequest request) {
        var _ = ClusterWait.withoutDeadline(WaitEvent.LEADER_REPLY).untilDone(abandoned);
        if (!request.isTable()) {
            refusal.check();
            if (mustCatchUp) {
                mustCatchUp = false;
                store.catchUp();
            }
        }
    }

    @Override
    public void setDeadlockTimeout(long millis) {
        hasNewTimes |= millis != deadlockMillis;
        deadlockMillis = millis;
    }

    @Override
    public void setFirstAsked(@Nullable Long nanos) {
        hasNewTimes |= !Objects.equals(nanos, firstAskedNanos);
        firstAskedNanos = nanos;
    }

    @Override
    public boolean takeCached(LockRequest request) {
        try {
            admit(request);
            return stream.cache.take(this, request, store::awaitRevision);
        } catch (LostException e) {
            isLost = true;
            throw e;
        }
    }

    @Override
    public boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
        long revision = revision(begin(request, isWaiting, timeoutNanos));
        if (revision < 0) {
            assert !isWaiting : "the wait for " + request + " ends without the lock";
            return false;
        }
        store.awaitRevision(revision);
        return true;
    }

    @Override
    public @Nullable QueuedCommit takeEarly(LockRequest request, long timeoutNanos) {
        return stream.offers.take(number, request.key(), () -> askEarly(request, timeoutNanos));
    }

    private @Nullable TxnId askEarly(LockRequest request, long timeoutNanos) {
        var answer = answer(begin(Op.TAKE_EARLY, request, true, timeoutNanos));
        var _ = answer.flag();
        long revision = answer.int64();
        if (answer.remaining() > 0) {
            // The first writer of the chain has waited on this node for the earlier holders.
            return new TxnId(answer.int64(), answer.int64());
        }
        store.awaitRevision(revision);
        return null;
    }

    @Override
    public void releaseEarly(QueuedCommit commit) {
        stream.offers.add(number, commit);
    }

    @Override
    public @Nullable RowPosition takeFollowing(
            RowPosition row, int mode, boolean isWaiting, long timeoutNanos) {
        Consumer<ByteSink> fields =
                out ->
                        LinkProtocol.write(
                                row, out.int8(mode).int8(isWaiting ? 1 : 0).int64(timeoutNanos));
        var request = new LockRequest(row.key(), mode);
        var answer = answer(send(request, Op.TAKE_FOLLOWING, fields));
        if (!answer.flag()) {
            return null;
        }
        store.awaitRevision(answer.int64());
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
        store.awaitRevision(newest);
        return taken;
    }

    @Override
    public LockBatch.Reply takeBatch(LockBatch batch) {
        batch.requests().forEach(this::admit);
        prepare(true);
        var answer = begin(Op.TAKE_BATCH, out -> RemoteLockBatch.write(batch, out));
        var response = await(answer);
        isGuarded = commitId != 0;
        store.awaitIndex(response.in().int64());
        return RemoteLockBatch.readReply(response.in());
    }

    private Sent begin(LockRequest request, boolean isWaiting, long timeoutNanos) {
        return begin(Op.TAKE, request, isWaiting, timeoutNanos);
    }

    private Sent begin(Op op, LockRequest request, boolean isWaiting, long timeoutNanos) {
        return send(
                request,
                op,
                out ->
                        out.int8(request.mode())
                                .int8(request.isTable() ? 1 : 0)
                                .int8(isWaiting ? 1 : 0)
                                .int64(timeoutNanos)
                                .raw(request.key().bytes()));
    }

    private Sent send(LockRequest request, Op op, Consumer<ByteSink> fields) {
        admit(request);
        prepare(LockRequest.isRow(request.key()));
        return new Sent(request, begin(op, fields), commitId != 0);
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
            var in = await(sent.answer).in();
            isGuarded |= sent.followsId;
            return in;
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
            var sent = inFlight.remove();
            long granted = revision(sent);
            assert granted >= 0 : "the wait for " + sent.request + " ends without the lock";
            revision = Math.max(revision, granted);
        }
        store.awaitRevision(revision);
    }

    private void giveUp() {
        if (inFlight.isEmpty()) {
            return;
        }
        var answers = inFlight.stream().map(Sent::answer).toArray(CompletableFuture<?>[]::new);
        inFlight.clear();
        abandon(CompletableFuture.allOf(answers));
    }

    /// Cancels requests whose responses the session no longer waits for.
    private void abandon(CompletableFuture<?> answers) {
        afterAbandoned(this::cancel);
        abandoned = CompletableFuture.allOf(abandoned, answers);
        resume();
        stream.awaitCleanup(abandoned);
    }

    private void afterAbandoned(Runnable sending) {
        abandoned =
                abandoned.whenComplete((_, _) -> {
                    if (!isLost) {
                        sending.run();
                    }
                });
    }

    @Override
    public boolean reclaim(Tenure former, Map<Key, Integer> locks) {
        for (var piece : LinkProtocol.encodeLocks(locks)) {
            if (!call(Op.RECLAIM, out -> LinkProtocol.write(former, out).raw(piece)).in().flag()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void reduce(Map<Key, Integer> kept) {
        reduce(kept, this::deliver);
    }

    @Override
    public void reduceSoon(Map<Key, Integer> kept) {
        reduce(kept, this::sendOneWay);
    }

    private void reduce(Map<Key, Integer> kept, BiConsumer<Op, Consumer<ByteSink>> sender) {
        synchronized (stream.cache) {
            stream.cache.reduce(this, kept);
            if (!isOpen) {
                return;
            }
        }
        if (!abandoned.isDone()) {
            for (var piece : LinkProtocol.encodeLocks(kept)) {
                afterAbandoned(() -> sendOneWay(Op.REDUCE, out -> out.raw(piece)));
            }
            return;
        }
        LinkProtocol.encodeLocks(kept)
                .forEach(piece -> sender.accept(Op.REDUCE, out -> out.raw(piece)));
    }

    @Override
    public long guardedId() {
        if (!isGuarded || isCommitIdUsed) {
            return 0;
        }
        assert commitId != 0 : "owner " + number + " counts as guarded, but has named no id";
        isCommitIdUsed = true;
        return commitId;
    }

    @Override
    public void releaseWhenCommitted(TxnId id) {
        var earlier = release;
        if (earlier != null) {
            stream.forget(earlier.answer);
        }
        release =
                new Release(
                        id,
                        begin(Op.RELEASE_COMMITTED, out -> out.int64(id.high()).int64(id.low())));
    }

    @Override
    public long guard(long id) {
        if (isGuarded && id == commitId) {
            return stream.term();
        }
        return call(Op.GUARD, out -> out.int64(id)).in().int64();
    }

    @Override
    public void commitUnder(TxnId id) {
        if (!isGuarded || !id.equals(sentId)) {
            call(Op.COMMIT_UNDER, out -> out.int64(id.high()).int64(id.low()));
        }
    }

    @Override
    public void expectCommitUnder(TxnId id) {
        expectedId = id;
    }

    @Override
    public void detach() {
        sendOneWay(Op.DETACH, _ -> {});
    }

    @Override
    public void cancel() {
        if (!isLost) {
            sendOneWay(Op.CANCEL, _ -> {});
        }
    }

    @Override
    public void resume() {
        afterAbandoned(() -> sendOneWay(Op.RESUME, _ -> {}));
    }

    @Override
    public void release() {
        releaseAtLeader();
        stream.offers.remove(number);
    }

    private void releaseAtLeader() {
        boolean isAwaited = !isLost;
        isLost = true;
        synchronized (stream.cache) {
            stream.cache.release(this);
            if (!isOpen) {
                return;
            }
        }
        var withCommit = release;
        if (withCommit != null) {
            boolean isCommitted =
                    withCommit.answer.isDone() || store.hasCommitted(withCommit.commit);
            if (isCommitted && isAwaited && isDone(withCommit.answer)) {
                return;
            }
            stream.forget(withCommit.answer);
            isAwaited &= !isCommitted;
        }
        if (isAwaited) {
            deliver(Op.RELEASE, _ -> {});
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
        long name = open();
        stream.sendOneWay(op, out -> fields.accept(out.varint(name)));
    }

    private CompletableFuture<LinkStream.Response> begin(Op op, Consumer<ByteSink> fields) {
        long name = open();
        return stream.callAsync(op, out -> fields.accept(out.varint(name)), 0);
    }

    private LinkStream.Response call(Op op, Consumer<ByteSink> fields) {
        return await(begin(op, fields));
    }

    /// Sends a request that cannot fail, and waits until the leader has done it or is unreachable.
    private void deliver(Op op, Consumer<ByteSink> fields) {
        var _ = isDone(begin(op, fields));
    }

    private boolean isDone(CompletableFuture<LinkStream.Response> release) {
        stream.awaitCleanup(release);
        return release.state() == Future.State.SUCCESS
                && release.resultNow().code() == LinkProtocol.ResponseCode.DONE;
    }

    private LinkStream.Response await(CompletableFuture<LinkStream.Response> answer) {
        try {
            return stream.awaitLeader(answer);
        } catch (SqlException e) {
            if (!answer.isDone()) {
                abandon(answer);
            }
            throw e;
        } catch (LostException e) {
            isLost = true;
            throw e;
        }
    }
}
