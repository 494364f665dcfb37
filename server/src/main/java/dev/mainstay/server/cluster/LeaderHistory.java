package dev.mainstay.server.cluster;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.sql.service.Cluster.LeaderChange;

/// Whom a node has followed, so that it can say how it came to lead. One thread; times are in
/// microseconds.
final class LeaderHistory {

    /// @param name empty for nobody
    /// @param heard when it was heard last
    /// @param missed when it was found to be gone; 0 if it was not
    private record Leader(String name, long term, long heard, long missed) {}

    private static final Leader NOBODY = new Leader("", 0, 0, 0);

    private Leader last = NOBODY;
    private Leader before = NOBODY;

    /// @param name of this node too, while it takes writes
    void follows(String name, long term, long heard, long now) {
        if (term != last.term) {
            stands(now);
            before = last;
        }
        last = new Leader(name, term, heard, 0);
    }

    /// This node stands for election.
    void stands(long now) {
        if (last.missed == 0) {
            last = new Leader(last.name, last.term, last.heard, now);
        }
    }

    /// This node has begun to take writes.
    ///
    /// @param served the last term before this one in which a leader is known to have done so
    LeaderChange leads(
            String name, long term, LeadershipOffer offer, long served, long lsn, long now) {
        // Whoever has passed its place on did not end the time without writes.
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
