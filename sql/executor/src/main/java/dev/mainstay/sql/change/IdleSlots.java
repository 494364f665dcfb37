package dev.mainstay.sql.change;

import dev.mainstay.sql.txn.SlotLock;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Measures on the leader how long no session has used each replication slot. Belongs to one job.
///
/// The count begins again with each term, as PostgreSQL's does with each start. A stored time of
/// the last use would also count the days for which the cluster was stopped or lay in a backup, and
/// a wrong wall clock on one leader would invalidate every slot.
public final class IdleSlots {

    private final TransactionManager transactions;
    private final LongSupplier clock;

    private long term;
    private Map<String, Long> usedNanos = Map.of();

    /// @param clock [System#nanoTime]
    public IdleSlots(TransactionManager transactions, LongSupplier clock) {
        this.transactions = transactions;
        this.clock = clock;
    }

    /// Returns the names of the slots that have been idle for longer than a timeout. A use counts
    /// as of the call that follows it.
    ///
    /// @param timeoutSeconds 0 for no limit
    public Set<String> find(long timeoutSeconds) {
        long now = clock.getAsLong();
        long currentTerm = transactions.store().term();
        var earlier = currentTerm == term ? usedNanos : Map.<String, Long>of();
        var current = new HashMap<String, Long>();
        var idle = new HashSet<String>();
        try (var view = transactions.store().open()) {
            var slots = StoredSlot.all(view);
            var used = transactions.locks().takeUsedSlots();
            for (var slot : slots) {
                var name = slot.name();
                long last =
                        used.contains(SlotLock.key(name)) ? now : earlier.getOrDefault(name, now);
                current.put(name, last);
                if (timeoutSeconds > 0 && now - last > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
                    idle.add(name);
                }
            }
        }
        term = currentTerm;
        usedNanos = current;
        return idle;
    }
}
