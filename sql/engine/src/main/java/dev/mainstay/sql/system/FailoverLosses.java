package dev.mainstay.sql.system;

import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LostCommit;
import dev.mainstay.sql.service.Cluster.Node;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the commits in `ha.lost_commits` that each change of leader lost. Belongs to one thread.
///
/// Only the old leader knows what it had acknowledged. An empty list therefore proves that nothing
/// was lost only if that member is reachable, still has its disk, and would still keep the records.
final class FailoverLosses {

    private final List<Event> events;
    private final List<LostCommit> lost;
    private final Supplier<List<Node>> nodeSource;
    private final long nowMicros;

    /// Fetched on demand, because an unreachable member delays the call by a second.
    private @Nullable List<Node> nodes;

    /// @param events oldest first
    FailoverLosses(
            List<Event> events,
            List<LostCommit> lost,
            Supplier<List<Node>> nodeSource,
            long nowMicros) {
        this.events = events;
        this.lost = lost;
        this.nodeSource = nodeSource;
        this.nowMicros = nowMicros;
    }

    /// Returns the commits lost in the terms from the previous leader up to this election, or null
    /// if that is unknown.
    @Nullable Long before(Event elected) {
        var previous = previous(elected);
        if (previous == null) {
            return null;
        }
        var taken =
                lost.stream()
                        .filter(one -> one.term() >= previous.term() && one.term() < elected.term())
                        .toList();
        long certain = taken.stream().filter(LostCommit::isCertain).count();
        boolean isKnown = certain > 0 || (taken.isEmpty() && wouldBeListed(previous, elected));
        return isKnown ? certain : null;
    }

    private @Nullable Event previous(Event elected) {
        for (var event : events.reversed()) {
            if (event.kind() == Kind.LEADER && event.term() < elected.term()) {
                return event;
            }
        }
        return null;
    }

    private boolean wouldBeListed(Event previous, Event elected) {
        var name = previous.member();
        // A replaced member has the same name, but not the same disk.
        boolean hasLeft =
                events.stream()
                        .filter(event -> event.kind() == Kind.LEFT && event.member().equals(name))
                        .anyMatch(event -> event.term() >= previous.term());
        return nowMicros - elected.micros() < LostCommit.KEPT_MICROS && !hasLeft && isUp(name);
    }

    private boolean isUp(String name) {
        if (nodes == null) {
            nodes = nodeSource.get();
        }
        return nodes.stream().anyMatch(node -> node.name().equals(name) && node.isUp());
    }
}
