package dev.mainstay.server.sql.commit;

import static dev.mainstay.server.sql.commit.CommitVerdicts.unavailable;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.concurrent.locks.LockSupport;

/// Blocks a session until this node has applied the log up to some point. Thread-safe.
final class ApplyWaits {
    private static final long POLL_NANOS = 1_000_000;

    private final Gateway gateway;
    private final long timeoutNanos;

    ApplyWaits(Gateway gateway, long timeoutNanos) {
        this.gateway = gateway;
        this.timeoutNanos = timeoutNanos;
    }

    void awaitPosition(long lsn) {
        if (Long.compareUnsigned(lsn(), lsn) >= 0) {
            return;
        }
        long deadline = System.nanoTime() + timeoutNanos;
        while (Long.compareUnsigned(lsn(), lsn) < 0) {
            if (deadline - System.nanoTime() < 0) {
                throw new SqlException(
                                SqlState.QUERY_CANCELED,
                                "timed out while waiting for target LSN " + formatLsn(lsn))
                        .withDetail("This node has replayed up to " + formatLsn(lsn()) + ".");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private long lsn() {
        return gateway.store().position().lsn();
    }

    private static String formatLsn(long lsn) {
        return "%X/%X".formatted(lsn >>> 32, lsn & 0xFFFF_FFFFL);
    }

    void awaitRevision(long revision) {
        long began = System.nanoTime();
        while (gateway.store().position().revision() < revision) {
            if (System.nanoTime() - began > timeoutNanos) {
                throw unavailable("this node lags behind its leader");
            }
            PollBackoff.pause(began);
        }
    }

    /// Waits for everything that this node knows to be committed.
    void catchUp() {
        var applied = new BlockingReply<Readiness>();
        gateway.whenCaughtUp(applied);
        applied.awaitUninterruptibly();
    }
}
