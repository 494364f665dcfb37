package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.RemoteSessionService.Service;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.owner.CachedLocks;
import dev.mainstay.sql.txn.owner.LeaderLockOwner;
import dev.mainstay.sql.txn.owner.LeaderLocks;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles the lock requests of one other node, and keeps its lock owners. Its [RemoteNode] passes
/// it one request at a time.
final class RemoteNodeLocks {
    private static final byte[] DONE = {1};

    /// The requests that may follow an owner's release by its commit, and must not revive it.
    private static final Set<Op> AFTER_COMMIT = Set.of(Op.CANCEL, Op.RESUME, Op.DETACH);

    private final Service service;

    /// By the numbers that the other node assigns. The thread that releases a committed owner
    /// removes it.
    private final Map<Long, ProxyLockOwner> proxies = new ConcurrentHashMap<>();

    private final Consumer<Key> recall;

    /// Null until the other node asks for a lock to cache.
    private CachedLocks.@Nullable Cache cache;

    /// @param recall asks the other node to return the cached locks of a table
    RemoteNodeLocks(Service service, Consumer<Key> recall) {
        this.recall = recall;
        this.service = service;
    }

    /// Whether the node has an owner in the current term. Any thread.
    boolean hasOwners() {
        return owners().stream().anyMatch(owner -> !owner.isLost());
    }

    boolean isWriter(long name) {
        var proxy = proxies.get(name);
        var owner = proxy == null ? null : proxy.owner();
        return owner != null && owner.isWriting();
    }

    /// See [LeaderLocks#delaysOthers]. Any thread.
    boolean delaysOthers(Duration patience) {
        return hasOwners() && service.locks().delaysOthers(owners(), patience);
    }

    private List<LeaderLockOwner> owners() {
        return proxies.values().stream()
                .map(ProxyLockOwner::owner)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Handles [Op#CACHE].
    byte[] grantToCache(ByteSource in) {
        service.commitAwaited().run();
        long term = in.int64();
        int mode = in.int8();
        if (cache == null) {
            cache = service.locks().openCache(term, recall);
        }
        return taken(cache.grant(new LockRequest(Key.wrap(in.raw(in.remaining())), mode)));
    }

    /// Handles [Op#RETURN].
    byte[] takeBack(ByteSource in) {
        if (cache != null) {
            var table = Key.wrap(in.raw((int) in.varint()));
            while (in.remaining() > 0) {
                // An owner whose commit has released it is gone, although its node may not know.
                var user = proxies.get(in.varint());
                int modes = (int) in.varint();
                if (user != null) {
                    user.inherit(cache.owner(), table, modes);
                }
            }
            cache.takeBack(table);
        }
        return DONE;
    }

    /// Reads an [Op#TAKE_BATCH].
    RemoteLockBatch readBatch(ByteSource in) {
        return new RemoteLockBatch(proxy(in.varint()), RemoteLockBatch.read(in), service);
    }

    /// Handles one request. Returns the response at once where it can, so that this thread decides
    /// the order; otherwise passes the work to `threads` and returns [RemoteNode#DEFERRED].
    ///
    /// @param here runs deferred work on the calling thread
    byte[] serve(
            Op op,
            ByteSource in,
            Consumer<Supplier<byte[]>> threads,
            Consumer<Supplier<byte[]>> here) {
        long name = in.varint();
        if (AFTER_COMMIT.contains(op) && !proxies.containsKey(name)) {
            return DONE;
        }
        if (op == Op.OFFER) {
            // The commit travels on another stream, and may have released its owner already.
            var owner = proxies.get(name);
            if (owner != null) {
                owner.releaseEarly(RowOffers.read(in));
            }
            return DONE;
        }
        if (op == Op.RELEASE_COMMITTED) {
            // The apply thread releases the locks itself if it can, because the next writer waits.
            return releaseWhenCommitted(
                    name, in, work -> (service.locks().isPrompt() ? here : threads).accept(work));
        }
        return serve(op, name, in, threads);
    }

    private byte[] serve(Op op, long name, ByteSource in, Consumer<Supplier<byte[]>> threads) {
        var owner = proxy(name);
        Consumer<Supplier<byte[]>> later = work -> threads.accept(owner.inTurn(work));
        switch (op) {
            case OPEN -> owner.describe(in.int64(), (int) in.int64());
            case OPEN_WRITER -> {
                owner.describe(in.int64(), (int) in.int64());
                owner.expectCommit(new TxnId(0, in.int64()));
                if (in.remaining() > 0) {
                    owner.expectCommit(new TxnId(in.int64(), in.int64()));
                }
            }
            case TAKE, TAKE_EARLY -> {
                return take(op, owner, in, later);
            }
            case TAKE_FOLLOWING -> {
                later.accept(takeFollowing(owner, in));
                return RemoteNode.DEFERRED;
            }
            case GUARD -> {
                long id = in.int64();
                later.accept(() -> new ByteSink(8).int64(owner.guard(id)).toByteArray());
                return RemoteNode.DEFERRED;
            }
            case RECLAIM -> {
                var former = LinkProtocol.tenure(in);
                return owner.reclaim(former, LinkProtocol.decodeLocks(in)) ? DONE : new byte[] {0};
            }
            case COMMIT_UNDER -> owner.commitUnder(new TxnId(in.int64(), in.int64()));
            case REDUCE -> owner.reduce(LinkProtocol.decodeLocks(in));
            case DEADLOCK_TIMEOUT -> owner.setTimes(in.int64(), in.int64());
            case DETACH -> owner.detach();
            case CANCEL -> owner.cancel();
            case RESUME -> owner.resume();
            case RELEASE -> release(name, owner);
            case HELLO,
                    RECONNECT,
                    OFFER,
                    RELEASE_COMMITTED,
                    LEASE,
                    CACHE,
                    RETURN,
                    TAKE_BATCH,
                    READ_INDEX,
                    SEQUENCE,
                    PROGRESS,
                    SESSIONS,
                    VIEW,
                    BLOCKERS,
                    RECOVER ->
                    throw new IllegalArgumentException("not served here: " + op);
        }
        return DONE;
    }

    private byte[] releaseWhenCommitted(
            long name, ByteSource in, Consumer<Supplier<byte[]>> runner) {
        var owner = proxy(name);
        var id = new TxnId(in.int64(), in.int64());
        Runnable committed = () -> runner.accept(() -> release(name, owner));
        owner.setCommitWatch(service.log().whenCommitted(id, committed));
        return RemoteNode.DEFERRED;
    }

    private byte[] release(long name, ProxyLockOwner owner) {
        owner.release();
        proxies.remove(name);
        return DONE;
    }

    private ProxyLockOwner proxy(long name) {
        return proxies.computeIfAbsent(name, _ -> new ProxyLockOwner(service.locks(), this));
    }

    private byte[] take(
            Op op, ProxyLockOwner owner, ByteSource in, Consumer<Supplier<byte[]>> later) {
        service.commitAwaited().run();
        int mode = in.int8();
        // The flag for a table repeats what the key says.
        var _ = in.flag();
        boolean isWaiting = in.flag();
        long timeoutNanos = in.int64();
        var request = new LockRequest(Key.wrap(in.raw(in.remaining())), mode);
        if (owner.takeNow(request)) {
            return taken(true);
        }
        if (op == Op.TAKE_EARLY) {
            later.accept(() -> takeEarly(owner, request, timeoutNanos));
        } else {
            later.accept(
                    () -> taken(await(owner, real -> real.take(request, isWaiting, timeoutNanos))));
        }
        return RemoteNode.DEFERRED;
    }

    private byte[] takeEarly(ProxyLockOwner owner, LockRequest request, long timeoutNanos) {
        var predecessor = await(owner, real -> real.takeEarly(request, timeoutNanos));
        var out = new ByteSink(32).raw(taken(true));
        if (predecessor != null) {
            out.int64(predecessor.id().high()).int64(predecessor.id().low());
        }
        return out.toByteArray();
    }

    private Supplier<byte[]> takeFollowing(ProxyLockOwner owner, ByteSource in) {
        service.commitAwaited().run();
        int mode = in.int8();
        boolean isWaiting = in.flag();
        long timeoutNanos = in.int64();
        var row = LinkProtocol.rowPosition(in);
        return () -> {
            var locked =
                    await(owner, real -> real.takeFollowing(row, mode, isWaiting, timeoutNanos));
            return locked == null
                    ? taken(false)
                    : LinkProtocol.write(locked, new ByteSink(64).raw(taken(true))).toByteArray();
        };
    }

    /// Runs a request that may wait. The other node then needs the last holder's commit at once.
    private <T extends @Nullable Object> T await(
            ProxyLockOwner owner, Function<LockOwner, T> taking) {
        var result = owner.request(taking);
        service.commitAwaited().run();
        return result;
    }

    /// Encodes the response, with a revision that contains the previous holder's writes.
    private byte[] taken(boolean isTaken) {
        return new ByteSink(9).int8(isTaken ? 1 : 0).int64(service.log().revision()).toByteArray();
    }

    /// Revokes all locks of the other node, whose stream has ended.
    void revoke(@Nullable TxnId lease, Deadline leaseEnd) {
        proxies.values().forEach(ProxyLockOwner::cancel);
        var owners = new ArrayList<LeaderLockOwner>();
        proxies.values().stream()
                .map(ProxyLockOwner::end)
                .filter(Objects::nonNull)
                .forEach(owners::add);
        if (cache != null) {
            owners.add(cache.owner());
        }
        if (!owners.isEmpty()) {
            service.locks().revoke(lease, owners, leaseEnd);
        }
        if (cache != null) {
            cache.close();
        }
    }
}
