package dev.mainstay.server.cluster;

import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.Position;
import java.util.HashMap;
import java.util.Map;

/// Finds out whether a checkpoint continues a member's state. Raft guarantees that it does, unless
/// a majority was put back to old data. Once that majority has purged its log, the member with the
/// lost commits merely seems to be behind.
public final class HistoryComparison {

    /// @param lsn from which the leader continued; it is beyond all commits of earlier terms
    private record Election(long term, long lsn) {}

    private HistoryComparison() {}

    /// Returns true if `own` certainly has commits that the history of `checkpoint` lacks.
    public static boolean haveParted(Store own, Store checkpoint) {
        // A member that gets entries during the fetch can overtake the checkpoint at any moment.
        var ours = own.position();
        var theirs = checkpoint.position();
        boolean isOvertaken =
                theirs.index() < ours.index()
                        && theirs.term() <= ours.term()
                        && theirs.micros() <= ours.micros();
        return isOvertaken
                ? lacksCommits(own, checkpoint, theirs)
                : lacksCommits(checkpoint, own, ours);
    }

    private static boolean lacksCommits(Store later, Store earlier, Position ofEarlier) {
        return lacksNewestRevision(ofEarlier, later)
                || hasOtherElections(earlier, ofEarlier, later);
    }

    /// Goes by commit times, which never decrease. A store keeps them only with its history.
    private static boolean lacksNewestRevision(Position earlier, Store later) {
        try (var view = later.openReadView()) {
            long oldest = Math.max(1, Math.min(view.historyFloor(), view.outcomeFloor()));
            return earlier.revision() > oldest
                    && later.revisionAt(earlier.micros()) < earlier.revision();
        }
    }

    /// Goes by the recorded elections, which are kept far longer. A leader notes its LSN a moment
    /// after its election, so this misses a loss that is smaller than the commits of that moment.
    private static boolean hasOtherElections(Store earlier, Position position, Store later) {
        var known = events(earlier);
        for (var named : events(later).entrySet()) {
            var theirs = election(named.getValue());
            var ours = known.get(named.getKey());
            if (ours == null
                    ? theirs.term > position.term() && theirs.lsn < position.lsn()
                    : !theirs.equals(election(ours))) {
                return true;
            }
        }
        return false;
    }

    /// Returns term 0 for an event of another kind.
    private static Election election(Event event) {
        var change = event.change();
        return change == null ? new Election(0, 0) : new Election(event.term(), change.lsn());
    }

    private static Map<String, Event> events(Store store) {
        var events = new HashMap<String, Event>();
        try (var view = store.openReadView()) {
            for (var stored : view.settings(EventLog.PREFIX)) {
                events.put(stored.name(), LoggedEvent.decode(stored.value()).event());
            }
        }
        return events;
    }
}
