package dev.mainstay.server.route;

import dev.mainstay.server.route.LeaderLink.Visibility;
import dev.mainstay.server.route.Wire.Op;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.Holder;
import dev.mainstay.sql.txn.LockRequest;
import dev.mainstay.sql.txn.ShownLock;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction's place in the locks of another node.
final class RemotePlace implements Holder {

    /// Before somebody asks again who leads.
    private static final long PAUSE_NANOS = 5_000_000;

    private static final byte[] NOTHING = {};

    private final LinkStream stream;
    private final Visibility visibility;
    private final BooleanSupplier isDeposed;
    private final long number;

    /// Others see it.
    private final Map<Key, Integer> held = new ConcurrentHashMap<>();

    /// See [#takeSoon].
    private final ArrayDeque<Sent> onTheirWay = new ArrayDeque<>();

    private record Sent(LockRequest request, CompletableFuture<LinkStream.Answer> answer) {}

    /// What is asked for now; volatile: others see it.
    private volatile @Nullable ShownLock asked;

    /// Volatile: others cancel.
    private volatile boolean isLost;

    /// @param isDeposed whether yet another node leads by now
    RemotePlace(LinkStream stream, Visibility visibility, BooleanSupplier isDeposed) {
        this.isDeposed = isDeposed;
        this.stream = stream;
        this.visibility = visibility;
        this.number = stream.newNumber();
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

    private Sent begin(LockRequest request, boolean isWaiting, long timeoutNanos) {
        return new Sent(
                request,
                stream.begin(
                        Op.TAKE,
                        out ->
                                out.varint(number)
                                        .int8(request.askedMode())
                                        .int8(request.isTable() ? 1 : 0)
                                        .int8(isWaiting ? 1 : 0)
                                        .int64(timeoutNanos)
                                        .raw(request.key().bytes()),
                        0));
    }

    /// One that contains what the last holder wrote; -1 if the lock was not free.
    private long revision(Sent sent) {
        var answer = awaited(sent).in();
        if (!answer.flag()) {
            return -1;
        }
        held.merge(sent.request.key(), 1 << sent.request.mode(), (a, b) -> a | b);
        return answer.int64();
    }

    private LinkStream.Answer awaited(Sent sent) {
        var request = sent.request;
        asked = new ShownLock(request.key(), 1 << request.mode(), System.currentTimeMillis());
        try {
            return checked(() -> LinkStream.await(sent.answer));
        } finally {
            asked = null;
        }
    }

    @Override
    public boolean takeSoon(LockRequest request, long timeoutNanos) {
        onTheirWay.add(begin(request, true, timeoutNanos));
        return true;
    }

    @Override
    public void awaitTaken(boolean isWanted) {
        if (!isWanted) {
            giveUp();
            return;
        }
        long revision = 0;
        while (!onTheirWay.isEmpty()) {
            revision = Math.max(revision, revision(onTheirWay.remove()));
        }
        visibility.await(revision);
    }

    private void giveUp() {
        if (onTheirWay.isEmpty()) {
            return;
        }
        cancel();
        while (!onTheirWay.isEmpty()) {
            try {
                revision(onTheirWay.remove());
            } catch (LostException | SqlException _) {
                // It was not free.
            }
        }
        resume();
    }

    private interface Fields {
        void write(ByteSink out);
    }

    private LinkStream.Answer ask(Op op, byte[] rest, Fields fields) {
        return checked(() ->
                stream.ask(
                        op,
                        out -> {
                            fields.write(out.varint(number));
                            out.raw(rest);
                        }));
    }

    private LinkStream.Answer checked(Supplier<LinkStream.Answer> question) {
        try {
            return question.get();
        } catch (LostException e) {
            isLost = true;
            LockSupport.parkNanos(PAUSE_NANOS);
            throw e;
        }
    }

    @Override
    public boolean holds(Key key, int mode) {
        var modes = held.get(key);
        return modes != null && modes >>> mode != 0;
    }

    @Override
    public long guard(LongSupplier ids, byte[] descriptor) {
        long id = ids.getAsLong();
        return ask(Op.GUARD, descriptor, out -> out.int64(id)).in().int64();
    }

    @Override
    public void commitUnder(TxnId id) {
        ask(Op.COMMIT_UNDER, NOTHING, out -> out.int64(id.high()).int64(id.low()));
    }

    @Override
    public void handOver(Key key, Holder heir) {
        if (heir instanceof RemotePlace other && other.stream.equals(stream)) {
            var modes = held.remove(key);
            if (modes != null) {
                other.held.merge(key, modes, (a, b) -> a | b);
                stream.tell(
                        Op.HAND_OVER,
                        out -> out.varint(number).varint(other.number).raw(key.bytes()));
            }
        }
    }

    @Override
    public void cancel() {
        stream.tell(Op.CANCEL, out -> out.varint(number));
    }

    @Override
    public void resume() {
        stream.tell(Op.RESUME, out -> out.varint(number));
    }

    @Override
    public void release() {
        giveUp();
        if (!stream.isBroken()) {
            stream.tell(Op.RELEASE, out -> out.varint(number));
        }
    }

    @Override
    public List<ShownLock> show() {
        var shown = new ArrayList<ShownLock>();
        held.forEach((key, modes) -> shown.add(new ShownLock(key, modes, 0)));
        var wanted = asked;
        if (wanted != null) {
            shown.add(wanted);
        }
        return shown;
    }

    /// That only the other node could tell.
    @Override
    public boolean waitsFor(Holder other) {
        return false;
    }

    @Override
    public boolean isLost() {
        return isLost || stream.isBroken() || isDeposed.getAsBoolean();
    }
}
