package dev.mainstay.server.session;

import dev.mainstay.consensus.Offer;
import dev.mainstay.sql.function.session.Cluster.LeaderChange;

/// Whom a node has followed, so that it can say how it came to lead. One thread; times are in
/// microseconds.
final class Succession {

    /// @param name empty for nobody
    /// @param heard when it was heard last
    /// @param missed when it was found to be gone; 0 if it was not
    private record Leader(String name, long term, long heard, long missed) {}

    private static final Leader NOBODY = new Leader("", 0, 0, 0);

    private Leader last = NOBODY;
    private Leader before = NOBODY;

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
    LeaderChange leads(String name, long term, Offer offer, long lsn, long now) {
        boolean isAsked = offer.term() == term;
        // Whoever has passed its place on did not end the time without writes.
        boolean isPassedOn = isAsked && offer.isPassedOn();
        var previous = isPassedOn && last.term == term - 1 ? before : last;
        var reason =
                previous.name.isEmpty()
                        ? "start"
                        : isAsked && !isPassedOn ? "switchover" : "failover";
        before = last;
        last = new Leader(name, term, now, 0);
        long missed = previous.missed == 0 ? now : previous.missed;
        return new LeaderChange(previous.name, reason, previous.heard, missed, 0, lsn);
    }
}
