package dev.mainstay.server.sql.commit;

import static dev.mainstay.server.sql.commit.CommitVerdicts.unavailable;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.support.Deadline;
import java.time.Duration;

/// Blocks a session until this node has applied the log up to some point. Thread-safe.
final class ApplyWaits {
    private static final Duration POLL = Duration.ofMillis(1);

    private final Gateway gateway;
    private final Duration timeout;

    ApplyWaits(Gateway gateway, Duration timeout) {
        this.gateway = gateway;
        this.timeout = timeout;
    }

    void awaitPosition(long lsn) {
        if (Long.compareUnsigned(lsn(), lsn) >= 0) {
            return;
        }
        if (!Deadline.in(timeout)
                .awaitUninterruptibly(POLL, () -> Long.compareUnsigned(lsn(), lsn) >= 0)) {
            throw new SqlException(
                            SqlState.QUERY_CANCELED,
                            "timed out while waiting for target LSN " + formatLsn(lsn))
                    .withDetail("This node has replayed up to " + formatLsn(lsn()) + ".");
        }
    }

    private long lsn() {
        return gateway.store().position().lsn();
    }

    private static String formatLsn(long lsn) {
        return "%X/%X".formatted(lsn >>> 32, lsn & 0xFFFF_FFFFL);
    }

    void awaitRevision(long revision) {
        if (!Deadline.in(timeout)
                .awaitRoundTrip(() -> gateway.store().position().revision() >= revision)) {
            throw unavailable("this node lags behind its leader");
        }
    }

    /// Waits for everything that this node knows to be committed.
    void catchUp() {
        var applied = new BlockingReply<Readiness>();
        gateway.whenCaughtUp(applied);
        applied.awaitUninterruptibly();
    }
}
