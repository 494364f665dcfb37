package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.TxnId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The transactions of this node that have a number: which are open, and how those ended of which
/// the log says nothing. Any thread.
final class LocalTransactionIds {

    private static final int KEPT = 10_000;

    private final Set<Long> open = ConcurrentHashMap.newKeySet();

    /// Guarded by itself. In progress are those whose commit was sent, with no answer.
    private final Map<Long, TransactionStatus> ended = recent();

    /// Guarded by itself: the ids of the transactions that the log knows by an idempotency key.
    private final Map<Long, TxnId> keyed = recent();

    private static <V> Map<Long, V> recent() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Long, V> eldest) {
                return size() > KEPT;
            }
        };
    }

    /// Notes that a transaction is proposed under another id than its number.
    void proposeAs(long number, TxnId id) {
        if (number != 0) {
            synchronized (keyed) {
                keyed.put(number, id);
            }
        }
    }

    TxnId idInLog(long number) {
        synchronized (keyed) {
            return keyed.getOrDefault(number, new TxnId(0, number));
        }
    }

    void begin(long id) {
        open.add(id);
    }

    boolean isOpen(long id) {
        return open.contains(id);
    }

    /// It is over, by the log's decision or before it was asked.
    void end(long id) {
        open.remove(id);
    }

    /// It is over, and the log does not know of it.
    void end(long id, TransactionStatus status) {
        if (id != 0) {
            synchronized (ended) {
                ended.put(id, status);
            }
            open.remove(id);
        }
    }

    /// Null for one that the log must know, or nobody does.
    @Nullable TransactionStatus status(long id) {
        if (open.contains(id)) {
            return TransactionStatus.IN_PROGRESS;
        }
        synchronized (ended) {
            return ended.get(id);
        }
    }
}
