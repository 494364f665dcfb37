package dev.mainstay.sql.session;

import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LoadLocks;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps a node from taking a fixed snapshot just before an `EmptyTableLoad` commits its new
/// storage, which that snapshot could not write without 40001. Thread-safe.
///
/// The load takes the swap lock, and then has each member count an announcement and list its open
/// transactions, in this order. A transaction is listed before it reads the count. So either the
/// load finds the transaction and swaps nothing, or the transaction finds a new count and waits for
/// the swap lock. Other transactions request no lock.
public final class AnnouncedSwaps {

    private final AtomicLong count = new AtomicLong();

    /// For each database, the count up to which all swaps have ended.
    private final Map<Integer, Long> ended = new ConcurrentHashMap<>();

    public void announce() {
        count.incrementAndGet();
    }

    /// Waits for the announced swaps, if the session's next statement takes a fixed snapshot.
    void await(SessionContext context) {
        var transaction = context.transaction();
        if (transaction.isolation() == Isolation.READ_COMMITTED
                || transaction.isReadOnly()
                || context.modes.isSnapshotFixed()) {
            return;
        }
        long announced = count.get();
        if (announced > ended.getOrDefault(context.databaseOid, 0L) && !context.role.isStandby()) {
            new LoadLocks(transaction).awaitSwaps(context.settings.limits().lockTimeoutMillis());
            ended.merge(context.databaseOid, announced, Math::max);
        }
    }
}
