package dev.mainstay.server;

import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.server.gateway.Gateway;
import java.time.Duration;
import java.util.ArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the journal of a group that has no leader for long since too few members answer, and the
/// way out. Used by one thread at a time.
final class MissingMajority {

    private static final Logger LOG = LoggerFactory.getLogger(MissingMajority.class);

    /// Longer than any restart of the others that goes well.
    private static final long PATIENCE_NANOS = Duration.ofSeconds(15).toNanos();

    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final ThrottledWarnings complaints = new ThrottledWarnings();
    private long ledAt = System.nanoTime();

    MissingMajority(Gateway gateway) {
        this.gateway = gateway;
    }

    /// To be called every few seconds; asks the others when there is no leader, which takes a
    /// while.
    void look() throws InterruptedException {
        if (gateway.standing().leader() != null) {
            ledAt = System.nanoTime();
        } else if (System.nanoTime() - ledAt > PATIENCE_NANOS && complaints.isDue()) {
            var silent = new ArrayList<String>();
            for (var report : gateway.members().ask(ANSWER)) {
                if (report.role().equals("down")) {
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
