package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The locks that the dry run of a statement asks for. Every row lock is assumed to be free, and
/// the leader learns nothing of it. Belongs to the session's thread.
public final class AssumedLocks {
    private static final int ROWS_MAX = Thresholds.of(32, 6);

    private final List<LockRequest> rows = new ArrayList<>(4);
    private final Map<Key, Integer> modes = new HashMap<>(4);
    private boolean isStopped;

    /// Returns the requests for row locks, in their order.
    public List<LockRequest> rows() {
        return rows;
    }

    /// Returns the error that ends the dry run. It is a cancellation, which no cache keeps. A
    /// function may catch it, but the run then assumes no further lock.
    public SqlException stop() {
        isStopped = true;
        return new SqlException(SqlState.QUERY_CANCELED, "the dry run ends here");
    }

    /// Ends the dry run at its next step.
    void stopSoon() {
        isStopped = true;
    }

    public void checkNotStopped() {
        if (isStopped) {
            throw stop();
        }
    }

    int modes(Key key) {
        return modes.getOrDefault(key, 0);
    }

    /// Assumes a lock, or ends the run.
    ///
    /// @param tables takes a weak table lock if it is free, since the run reads the table
    void take(LockRequest request, Predicate<LockRequest> tables) {
        checkNotStopped();
        if (LockRequest.isRow(request.key()) && rows.size() < ROWS_MAX) {
            rows.add(request);
        } else if (!request.isWeak() || !tables.test(request)) {
            throw stop();
        }
        if (!LockBatch.isProbe(request)) {
            modes.merge(request.key(), request.bit(), (a, b) -> a | b);
        }
    }

    void reduce(Map<Key, Integer> kept) {
        kept.forEach((key, left) -> modes.computeIfPresent(key, (_, now) -> now & left));
    }
}
