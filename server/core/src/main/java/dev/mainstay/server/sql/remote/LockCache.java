package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/// The weak table locks that the leader has granted to this node as a whole, and the transactions
/// that use them. The cache ends with its [LinkStream]. `CachedLocks` is the leader's side.
/// Thread-safe, and the monitor is never held during a wait.
///
/// The invariant: the leader holds each lock that a transaction has taken from here, either for
/// this cache or for that transaction. Messages are queued under the monitor, so the leader learns
/// of the changes in their order.
final class LockCache {
    /// A table that is unused for this long is returned, so that DDL need not ask this node.
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final LinkStream stream;
    private final Map<Key, Entry> tables = new HashMap<>();

    /// For each owner, the modes of each table that it has taken from here.
    private final Map<RemoteLockOwner, Map<Key, Integer>> users = new HashMap<>();

    private Deadline nextSweep = Deadline.in(IDLE);

    /// The cached modes of one table. A grant counts only if the entry for which it was requested
    /// has not been returned meanwhile.
    private static final class Entry {
        private int modes;
        private boolean isUsed = true;
    }

    LockCache(LinkStream stream) {
        this.stream = stream;
    }

    /// Takes a weak lock for an owner. Returns false if the leader does not let this node cache it.
    ///
    /// @param visibility waits until this node has applied a revision
    boolean take(RemoteLockOwner owner, LockRequest request, LongConsumer visibility) {
        assert request.isWeak() : request + " must not be cached";
        Entry entry;
        CompletableFuture<LinkStream.Response> answer;
        synchronized (this) {
            entry = tables.computeIfAbsent(request.key(), _ -> new Entry());
            entry.isUsed = true;
            // After a silence the locks may be revoked, which would cost the owner its transaction.
            if ((entry.modes & request.bit()) != 0 && stream.isLively()) {
                return use(owner, request, entry);
            }
            answer =
                    stream.ping(
                            Op.CACHE,
                            out ->
                                    out.int64(stream.term())
                                            .int8(request.mode())
                                            .raw(request.key().bytes()));
        }
        var in = stream.awaitLeader(answer).in();
        if (!in.flag()) {
            return false;
        }
        visibility.accept(in.int64());
        return use(owner, request, entry);
    }

    private synchronized boolean use(RemoteLockOwner owner, LockRequest request, Entry entry) {
        if (!entry.equals(tables.get(request.key()))) {
            return false;
        }
        entry.modes |= request.bit();
        users.computeIfAbsent(owner, _ -> new HashMap<>())
                .merge(request.key(), request.bit(), (a, b) -> a | b);
        return true;
    }

    /// Releases all but the given modes of the given keys.
    synchronized void reduce(RemoteLockOwner owner, Map<Key, Integer> kept) {
        var used = users.get(owner);
        if (used != null) {
            used.replaceAll((table, modes) -> modes & kept.getOrDefault(table, modes));
            used.values().removeIf(modes -> modes == 0);
        }
    }

    synchronized void release(RemoteLockOwner owner) {
        users.remove(owner);
    }

    /// Returns the locks of a table to the leader, which gives each of their users its own.
    synchronized void giveBack(Key table) {
        var entry = tables.get(table);
        tables.remove(table);
        var holders = new HashMap<Long, Integer>();
        users.forEach((owner, used) -> {
            var modes = used.remove(table);
            if (modes != null) {
                assert entry != null && modes != 0 && (modes & ~entry.modes) == 0
                        : "the leader has not granted the modes " + modes + " of " + table;
                holders.put(owner.open(), modes);
            }
        });
        stream.sendOneWay(
                Op.RETURN,
                out -> {
                    out.varint(table.length()).raw(table.bytes());
                    holders.forEach((owner, modes) -> out.varint(owner).varint(modes));
                });
    }

    /// Returns the tables that no transaction has locked for a while. Called often.
    synchronized void giveBackIdle() {
        if (!nextSweep.hasPassed()) {
            return;
        }
        nextSweep = Deadline.in(IDLE);
        for (var table : List.copyOf(tables.entrySet())) {
            if (!table.getValue().isUsed) {
                giveBack(table.getKey());
            }
            table.getValue().isUsed = false;
        }
    }
}
