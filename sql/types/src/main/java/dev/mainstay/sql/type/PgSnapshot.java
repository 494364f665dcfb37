package dev.mainstay.sql.type;

import java.util.List;

/// A pg_snapshot. Transactions below `min` have ended, those from `max` on have not begun, and
/// `running` lists, in order, those in progress. The ids are unsigned.
public record PgSnapshot(long min, long max, List<Long> running) {

    public PgSnapshot {
        running = List.copyOf(running);
    }

    public boolean isVisible(long transaction) {
        return Long.compareUnsigned(transaction, min) < 0
                || (Long.compareUnsigned(transaction, max) < 0 && !running.contains(transaction));
    }
}
