package dev.mainstay.server;

import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a warning, with the way to recover, when the group has long had no leader because too few
/// members answer. Used by one thread at a time.
final class MissingMajority {

    private static final Logger LOG = LoggerFactory.getLogger(MissingMajority.class);

    /// Longer than a normal restart of the other members.
    private static final Duration WARN_AFTER = Duration.ofSeconds(15);

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final ThrottledWarnings warnings = new ThrottledWarnings();
    private Deadline warningDue = Deadline.in(WARN_AFTER);

    MissingMajority(Gateway gateway) {
        this.gateway = gateway;
    }

    /// Polls the other members if there is no leader, which blocks for up to a second. Called every
    /// few seconds.
    void check() {
        try {
            warnIfMissing();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void warnIfMissing() throws InterruptedException {
        if (gateway.status().leader() != null) {
            warningDue = Deadline.in(WARN_AFTER);
        } else if (warningDue.hasPassed() && warnings.isDue()) {
            var silent = new ArrayList<String>();
            for (var report : gateway.members().collectReports(POLL_TIMEOUT)) {
                if (report.role().equals("down")
                        && !gateway.membership().isReplica(report.member().id())) {
                    silent.add(report.member().id().name());
                }
            }
            int members = gateway.membership().voters().size();
            if (silent.size() * 2 >= members) {
                LOG.warn(
                        "no majority: {} of {} members do not answer ({}), so nothing can be"
                                + " written. Start them. If their data are lost for good: mainstay"
                                + " recover, on the survivor with the newest data",
                        silent.size(),
                        members,
                        String.join(", ", silent));
            }
        }
    }
}
