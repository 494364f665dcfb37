package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.RemoteSessionService.Service;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles the lock requests of one other node, and keeps its lock owners. Runs on the thread of
/// its [RemoteNode].
final class RemoteNodeLocks {
    private static final byte[] DONE = {1};

    private final Service service;

    /// By the numbers that the other node assigns.
    private final Map<Long, ProxyLockOwner> places = new HashMap<>();

    /// Null until the other node renews its lease, which an older build never does.
    private @Nullable TxnId lease;

    RemoteNodeLocks(Service service) {
        this.service = service;
    }

    boolean hasLease() {
        return lease != null;
    }

    byte[] renewLease(ByteSource in) {
        lease = new TxnId(in.int64(), in.int64());
        return DONE;
    }

    /// Handles one request. Returns the response at once where it can, so that this thread decides
    /// the order; otherwise passes the work to `later` and returns [RemoteNode#DEFERRED].
    byte[] serve(Op op, ByteSource in, Consumer<Supplier<byte[]>> later) {
        long name = in.varint();
        var place = place(name);
        switch (op) {
            case OPEN -> place.describe(in.int64(), (int) in.int64());
            case TAKE, TAKE_EXACT -> {
                return take(place, op == Op.TAKE_EXACT, in, later);
            }
            case GUARD -> {
                long id = in.int64();
                var descriptor = in.raw(in.remaining());
                later.accept(
                        () -> new ByteSink(8).int64(place.guard(id, descriptor)).toByteArray());
                return RemoteNode.NOTHING;
            }
            case RECLAIM -> {
                return new byte[] {
                    (byte) (place.reclaim(LinkProtocol.tenure(in), LinkProtocol.locks(in)) ? 1 : 0)
                };
            }
            case COMMIT_UNDER -> place.commitUnder(new TxnId(in.int64(), in.int64()));
            case REDUCE -> place.reduce(LinkProtocol.locks(in));
            case HAND_OVER -> {
                var heir = place(in.varint());
                place.handOver(Key.wrap(in.raw(in.remaining())), heir);
            }
            case DETACH -> place.detach();
            case CANCEL -> place.cancel();
            case RESUME -> place.resume();
            case RELEASE -> {
                places.remove(name);
                place.release();
            }
            case HELLO, LEASE, COUNT, REACH, SESSIONS, STATE, BLOCKERS, RECOVER ->
                    throw new IllegalArgumentException("not about a lock owner: " + op);
        }
        return DONE;
    }

    private ProxyLockOwner place(long name) {
        return places.computeIfAbsent(name, _ -> new ProxyLockOwner(service.locks()));
    }

    private byte[] take(
            ProxyLockOwner place,
            boolean isExact,
            ByteSource in,
            Consumer<Supplier<byte[]>> later) {
        service.commitAwaited().run();
        int mode = in.int8();
        boolean isTable = in.flag();
        boolean isWaiting = in.flag();
        long timeoutNanos = in.int64();
        var request =
                new LockRequest(
                        Key.wrap(in.raw(in.remaining())),
                        isExact || isTable ? mode : LinkProtocol.meantRowMode(mode));
        if (place.takeNow(request)) {
            return taken(true);
        }
        later.accept(() -> taken(place.take(request, isWaiting, timeoutNanos)));
        return RemoteNode.NOTHING;
    }

    /// Encodes the response, with a revision that contains the previous holder's writes.
    private byte[] taken(boolean isTaken) {
        return new ByteSink(9)
                .int8(isTaken ? 1 : 0)
                .int64(service.revision().getAsLong())
                .toByteArray();
    }

    /// Revokes all locks of the other node, which is gone or silent.
    void revoke() {
        places.values().forEach(ProxyLockOwner::cancel);
        var owners =
                places.values().stream().map(ProxyLockOwner::end).filter(Objects::nonNull).toList();
        if (!owners.isEmpty()) {
            service.locks().revoke(lease, owners);
        }
    }
}
