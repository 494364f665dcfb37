package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.TransactionStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Tracks the transaction ids assigned on this node: which transactions are open, and how those
/// ended that the log does not know. Thread-safe.
final class LocalTransactionIds {

    private static final int KEPT = 10_000;

    private final Set<Long> open = ConcurrentHashMap.newKeySet();

    /// Guarded by itself. `IN_PROGRESS` means that the commit was sent and no reply has come.
    private final Map<Long, TransactionStatus> ended =
            new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Long, TransactionStatus> eldest) {
                    return size() > KEPT;
                }
            };

    void begin(long id) {
        open.add(id);
    }

    boolean isOpen(long id) {
        return open.contains(id);
    }

    /// Marks a transaction as no longer open, without recording a status.
    void end(long id) {
        open.remove(id);
    }

    /// Marks a transaction as no longer open, with the status to report while the log has no
    /// verdict.
    void end(long id, TransactionStatus status) {
        if (id != 0) {
            synchronized (ended) {
                ended.put(id, status);
            }
            open.remove(id);
        }
    }

    /// Returns the locally known status, or null if only the log can tell.
    @Nullable TransactionStatus status(long id) {
        if (open.contains(id)) {
            return TransactionStatus.IN_PROGRESS;
        }
        synchronized (ended) {
            return ended.get(id);
        }
    }
}
