package dev.mainstay.server.cluster;

import dev.mainstay.server.cluster.LeaderHistory.Sighting;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LeaderChange;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The time without a leader that this node's election has ended, and the event that describes it.
/// Thread-safe.
///
/// The outage began when the last leader that *served* was last heard from. A leader that was
/// elected but recorded nothing, for example because it passed the leadership on, ended no outage.
/// All times of the event are distances from the election on the monotonic clock.
final class Outage {

    /// The election of this node.
    ///
    /// @param served the last earlier term whose leader has recorded an event
    /// @param micros the cluster's time, as SQL counts it
    record Election(
            String leader, long term, long served, boolean isSwitchover, long lsn, long micros) {}

    private final LeaderHistory history;
    private final Election election;
    private final long elected;
    private final long detected;

    /// The other members' reports, and when they were asked.
    private Collection<byte[]> reports = List.of();

    private long asked;

    /// The time of the first commit, as in the event; 0 before it.
    private long committedMicros;

    Outage(LeaderHistory history, Election election) {
        this.history = history;
        this.election = election;
        elected = history.now();
        var missed = history.missed(election.served);
        detected = missed == null ? elected : missed;
    }

    long term() {
        return election.term;
    }

    synchronized void noteCommit() {
        committedMicros = toEventTime(history.now());
    }

    /// @param askedAt the [LeaderHistory#now] of the requests
    synchronized void noteReports(Collection<byte[]> answers, long askedAt) {
        reports = List.copyOf(answers);
        asked = askedAt;
    }

    /// Returns the event by what is known so far.
    synchronized Event event() {
        var last = lastSighting();
        var cause = election.isSwitchover ? "switchover" : "failover";
        // If no witness has lived through the outage, the whole cluster was down.
        var reason =
                last == null || (last.isRestored() && !election.isSwitchover) ? "start" : cause;
        long heard = last == null ? detected : Math.min(last.heard(), elected);
        var change =
                new LeaderChange(
                        last == null ? "" : last.leader(),
                        reason,
                        last == null ? 0 : toEventTime(heard),
                        toEventTime(Math.max(heard, detected)),
                        committedMicros,
                        election.lsn);
        return new Event(
                election.micros, Kind.LEADER, election.leader, election.term, reason, change);
    }

    private @Nullable Sighting lastSighting() {
        var last = history.sighting(election.served, election.isSwitchover);
        for (var report : reports) {
            var other = history.sightingIn(report, election.served, asked);
            last = other == null ? last : other.latest(last);
        }
        return last;
    }

    private long toEventTime(long monotonic) {
        return election.micros + (monotonic - elected);
    }
}
