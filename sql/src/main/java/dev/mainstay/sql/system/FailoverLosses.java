package dev.mainstay.sql.system;

import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LostCommit;
import dev.mainstay.sql.service.Cluster.Node;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which change of leader took how many of the commits in `ha.lost_commits`. One thread.
///
/// Only the old leader knows what it had acknowledged. So that nothing is listed means that nothing
/// was lost only if that one can tell, and if what it told would still be kept.
final class FailoverLosses {

    private final List<Event> events;
    private final List<LostCommit> lost;
    private final Supplier<List<Node>> asked;
    private final long nowMicros;

    /// Null until they are needed: one that is silent takes a second.
    private @Nullable List<Node> nodes;

    /// @param events oldest first
    FailoverLosses(
            List<Event> events, List<LostCommit> lost, Supplier<List<Node>> asked, long nowMicros) {
        this.events = events;
        this.lost = lost;
        this.asked = asked;
        this.nowMicros = nowMicros;
    }

    /// Of the terms from the leader before it up to this one; null if that is not known.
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
        // One that was replaced has its name again, but not its disk.
        boolean hasLeft =
                events.stream()
                        .filter(event -> event.kind() == Kind.LEFT && event.member().equals(name))
                        .anyMatch(event -> event.term() >= previous.term());
        return nowMicros - elected.micros() < LostCommit.KEPT_MICROS && !hasLeft && isUp(name);
    }

    private boolean isUp(String name) {
        if (nodes == null) {
            nodes = asked.get();
        }
        return nodes.stream().anyMatch(node -> node.name().equals(name) && node.isUp());
    }
}
