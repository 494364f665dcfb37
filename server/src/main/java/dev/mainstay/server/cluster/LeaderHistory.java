package dev.mainstay.server.cluster;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.sql.service.Cluster.LeaderChange;

/// Remembers the last two leaders that this node has seen, to describe the change when it becomes
/// the leader itself. One thread; times are in microseconds.
final class LeaderHistory {

    /// @param name empty if there was no leader
    /// @param heard when it was last heard from
    /// @param missed when it was found to be gone; 0 if it was not
    private record Leader(String name, long term, long heard, long missed) {}

    private static final Leader NOBODY = new Leader("", 0, 0, 0);

    private Leader last = NOBODY;
    private Leader before = NOBODY;

    /// Notes that a leader is alive.
    ///
    /// @param name may be this node, while it accepts writes
    void noteLeader(String name, long term, long heard, long now) {
        if (term != last.term) {
            noteElection(now);
            before = last;
        }
        last = new Leader(name, term, heard, 0);
    }

    /// Notes that the leader is gone, because this node is a candidate or a new term has begun.
    void noteElection(long now) {
        if (last.missed == 0) {
            last = new Leader(last.name, last.term, last.heard, now);
        }
    }

    /// Describes the change of leader, once this node accepts writes.
    ///
    /// @param served the last earlier term whose leader is known to have accepted writes
    LeaderChange becomeLeader(
            String name, long term, LeadershipOffer offer, long served, long lsn, long now) {
        // A leader that only passed the leadership on did not end the outage.
        boolean isPassedOn =
                offer.isPassedOn() && last.term == offer.term() - 1 && last.term > served;
        var previous = isPassedOn ? before : last;
        var cause = offer.isSwitchoverTo(term) ? "switchover" : "failover";
        var reason = previous.name.isEmpty() ? "start" : cause;
        before = last;
        last = new Leader(name, term, now, 0);
        long missed = previous.missed == 0 ? now : previous.missed;
        return new LeaderChange(previous.name, reason, previous.heard, missed, 0, lsn);
    }
}
