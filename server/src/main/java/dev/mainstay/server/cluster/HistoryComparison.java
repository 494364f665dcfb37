package dev.mainstay.server.cluster;

import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.statemachine.Store;
import java.util.HashMap;
import java.util.Map;

/// Finds out from the recorded elections whether a checkpoint continues a member's state. Raft
/// guarantees that it does, unless a majority was put back to old data. Once that majority has
/// purged its log, the member with the lost commits merely seems to be behind.
public final class HistoryComparison {

    /// @param lsn from which the leader continued; it is beyond all commits of earlier terms
    private record Election(long term, long lsn) {}

    private HistoryComparison() {}

    /// Returns true if `own` certainly has commits that the later `checkpoint` lacks.
    public static boolean haveParted(Store own, Store checkpoint) {
        var position = own.position();
        var known = events(own);
        for (var named : events(checkpoint).entrySet()) {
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
