package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockTable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The backoff of one request for locks while no leader serves it. One thread.
final class LeaderRetry {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private long triedNanos = System.nanoTime();

    /// Since when no leader has served the request; 0 before its first failure.
    private long beganNanos;

    /// Waits before the next attempt, after one has thrown [LostException]. Fails with 57P03 after
    /// ten seconds without a leader.
    void pause(boolean isCancelled) {
        if (isCancelled) {
            throw LockTable.cancelled();
        }
        long now = System.nanoTime();
        // A long wait for a lock does not count as time without a leader.
        if (beganNanos == 0 || now - triedNanos > PATIENCE_NANOS / 2) {
            beganNanos = now;
        }
        long waited = now - beganNanos;
        if (waited > PATIENCE_NANOS) {
            throw StatementErrors.noLeader()
                    .withDetail("This node cannot ask the leader for locks.");
        }
        var pause = Duration.ofNanos(RETRY_NANOS + Math.min(waited / 16, 10 * RETRY_NANOS));
        var _ = ClusterWait.withoutDeadline(WaitEvent.LEADER_SEARCH).pause(pause);
        triedNanos = System.nanoTime();
    }
}
