package dev.mainstay.server.node;

import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the journal about a time without a leader: since when it lasts, which members do not
/// answer, and when it ends. These lines stand for Ratis' lines about each failed election, which
/// `RatisNoise` drops. Used by one thread at a time.
final class MissingMajority {

    private static final Logger LOG = LoggerFactory.getLogger(MissingMajority.class);

    /// Longer than a normal election.
    private static final Duration WARN_AFTER = Duration.ofSeconds(3);

    /// Longer than a normal start of the other members.
    private static final Duration WARN_AFTER_START = Duration.ofSeconds(15);

    private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final LongSupplier silentMillis;
    private final long silentMillisMax;

    /// When there last was a leader, or else when this node started, by [System#nanoTime].
    private long ledNanos = System.nanoTime();

    private boolean hasSeenLeader;
    private boolean hasWarned;

    /// The time without a leader at which the next warning is due.
    private Duration warningDue = WARN_AFTER_START;

    /// @param silentMillis see [dev.mainstay.consensus.ReplicatedLog#leaderSilentMillis]
    MissingMajority(Gateway gateway, LongSupplier silentMillis, Duration electionTimeout) {
        this.gateway = gateway;
        this.silentMillis = silentMillis;
        this.silentMillisMax = electionTimeout.toMillis();
    }

    /// Called every second. Polls the other members before a warning, which may take a second.
    void check() throws InterruptedException {
        var status = gateway.status();
        var leader = status.leader();
        long now = System.nanoTime();
        var lasted = Duration.ofNanos(now - ledNanos);
        if (leader != null && isAlive(status)) {
            if (hasWarned) {
                LOG.info(
                        "{} is the leader in term {}; this node had no leader for {} s",
                        leader.name(),
                        status.term(),
                        lasted.toSeconds());
            }
            ledNanos = now;
            hasSeenLeader = true;
            hasWarned = false;
            warningDue = WARN_AFTER;
        } else if (lasted.compareTo(warningDue) >= 0 && status.role() != Role.JOINING) {
            warningDue = lasted.plus(REPEAT_AFTER);
            warn(lasted);
        }
    }

    /// A replica never stands for election, so it goes on naming a leader that is gone.
    private boolean isAlive(MemberStatus status) {
        return status.isLeader() ? !gateway.isCutOff() : silentMillis.getAsLong() < silentMillisMax;
    }

    private void warn(Duration lasted) throws InterruptedException {
        var since =
                "%s%s (%d s)"
                        .formatted(
                                hasSeenLeader ? "" : "this node started at ",
                                Instant.now().minus(lasted).truncatedTo(ChronoUnit.SECONDS),
                                lasted.toSeconds());
        var silent = silentVoters();
        var needed = neededVoters(gateway.membership(), silent);
        silent.retainAll(needed);
        int voters = needed.size();
        if (!silent.isEmpty() && silent.size() * 2 >= voters) {
            hasWarned = true;
            LOG.warn(
                    "no leader since {}, and no majority: {} of {} members do not answer ({}), so"
                            + " nothing can be written. Start them. If their data are lost for"
                            + " good: mainstay recover, on the survivor with the newest data",
                    since,
                    silent.size(),
                    voters,
                    String.join(", ", silent));
        } else if (voters > 0 && gateway.pullStatus() == null) {
            hasWarned = true;
            LOG.warn(
                    "no leader since {}, although a majority answers{}. If this lasts, check the"
                            + " members' disks and their Raft ports",
                    since,
                    silent.isEmpty() ? "" : " (all but " + String.join(", ", silent) + ")");
        }
    }

    /// During a change of members, an election also needs a majority of the previous voters.
    /// Returns their names if that majority is missing, and else the names of the current voters.
    static List<String> neededVoters(Membership membership, List<String> silent) {
        var previous = membership.previous().stream().map(voter -> voter.id().name()).toList();
        long missing = previous.stream().filter(silent::contains).count();
        return missing > 0 && missing * 2 >= previous.size()
                ? previous
                : membership.voters().stream().map(voter -> voter.id().name()).toList();
    }

    private List<String> silentVoters() throws InterruptedException {
        var silent = new ArrayList<String>();
        for (var report : gateway.members().collectReports(POLL_TIMEOUT)) {
            var id = report.member().id();
            if (report.role().equals("down") && !gateway.membership().isReplica(id)) {
                silent.add(id.name());
            }
        }
        return silent;
    }
}
