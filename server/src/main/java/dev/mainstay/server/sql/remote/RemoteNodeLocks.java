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
    private final Map<Long, ProxyLockOwner> proxies = new HashMap<>();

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
    /// the order; otherwise passes the work to `threads` and returns [RemoteNode#DEFERRED].
    byte[] serve(Op op, ByteSource in, Consumer<Supplier<byte[]>> threads) {
        long name = in.varint();
        var owner = proxy(name);
        Consumer<Supplier<byte[]>> later = work -> threads.accept(owner.inTurn(work));
        switch (op) {
            case OPEN -> owner.describe(in.int64(), (int) in.int64());
            case TAKE, TAKE_EXACT -> {
                return take(owner, op == Op.TAKE_EXACT, in, later);
            }
            case TAKE_FOLLOWING -> {
                later.accept(takeFollowing(owner, in));
                return RemoteNode.DEFERRED;
            }
            case GUARD -> {
                long id = in.int64();
                var descriptor = in.raw(in.remaining());
                later.accept(
                        () -> new ByteSink(8).int64(owner.guard(id, descriptor)).toByteArray());
                return RemoteNode.DEFERRED;
            }
            case RECLAIM -> {
                return new byte[] {
                    (byte)
                            (owner.reclaim(LinkProtocol.tenure(in), LinkProtocol.decodeLocks(in))
                                    ? 1
                                    : 0)
                };
            }
            case COMMIT_UNDER -> owner.commitUnder(new TxnId(in.int64(), in.int64()));
            case REDUCE -> owner.reduce(LinkProtocol.decodeLocks(in));
            case HAND_OVER -> {
                var target = proxy(in.varint());
                owner.handOver(Key.wrap(in.raw(in.remaining())), target);
            }
            case DEADLOCK_TIMEOUT -> owner.setDeadlockTimeout(in.int64());
            case DETACH -> owner.detach();
            case CANCEL -> owner.cancel();
            case RESUME -> owner.resume();
            case RELEASE -> {
                proxies.remove(name);
                owner.release();
            }
            case HELLO, LEASE, SEQUENCE, PROGRESS, SESSIONS, VIEW, BLOCKERS, RECOVER ->
                    throw new IllegalArgumentException("not about a lock owner: " + op);
        }
        return DONE;
    }

    private ProxyLockOwner proxy(long name) {
        return proxies.computeIfAbsent(name, _ -> new ProxyLockOwner(service.locks()));
    }

    private byte[] take(
            ProxyLockOwner owner,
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
        if (owner.takeNow(request)) {
            return taken(true);
        }
        later.accept(
                () -> taken(owner.request(real -> real.take(request, isWaiting, timeoutNanos))));
        return RemoteNode.DEFERRED;
    }

    private Supplier<byte[]> takeFollowing(ProxyLockOwner owner, ByteSource in) {
        service.commitAwaited().run();
        int mode = in.int8();
        boolean isWaiting = in.flag();
        long timeoutNanos = in.int64();
        var row = LinkProtocol.rowPosition(in);
        return () -> {
            var locked =
                    owner.request(real -> real.takeFollowing(row, mode, isWaiting, timeoutNanos));
            return locked == null
                    ? taken(false)
                    : LinkProtocol.write(locked, new ByteSink(64).raw(taken(true))).toByteArray();
        };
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
        proxies.values().forEach(ProxyLockOwner::cancel);
        var owners =
                proxies.values().stream()
                        .map(ProxyLockOwner::end)
                        .filter(Objects::nonNull)
                        .toList();
        if (!owners.isEmpty()) {
            service.locks().revoke(lease, owners);
        }
    }
}
