package dev.mainstay.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.Cluster.Addresses;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LostCommit;
import dev.mainstay.sql.service.Cluster.Node;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverLossesTest {

    private final List<Event> events =
            new ArrayList<>(
                    List.of(
                            event(Kind.LEADER, "n1", 1),
                            event(Kind.LEADER, "n2", 3),
                            event(Kind.SETTING, "", 3),
                            event(Kind.LEADER, "n1", 4)));

    private final List<LostCommit> lost = new ArrayList<>();
    private List<Node> nodes = List.of(node("n1", "leader"), node("n2", "follower"));
    private long now = 1;

    private static Event event(Kind kind, String member, long term) {
        return new Event(0, kind, member, term, "", null);
    }

    private static Node node(String name, String role) {
        var addresses = new Addresses("", "", "", "");
        return new Node(name, role, 4, null, null, 0, "", null, addresses, true, null, null, null);
    }

    private void lose(long term, boolean isCertain) {
        lost.add(new LostCommit(1, "", term, "", "", 1, 0, 0, isCertain, List.of()));
    }

    /// For each leader.
    private List<String> counts() {
        var losses = new FailoverLosses(events, lost, () -> nodes, now);
        return events.stream()
                .filter(event -> event.kind() == Kind.LEADER)
                .map(event -> String.valueOf(losses.before(event)))
                .toList();
    }

    @Test
    void aLostCommit_countsForTheChangeThatEndedItsTerm() {
        assertThat(counts()).containsExactly("null", "0", "0");

        lose(1, true);
        lose(2, true);
        lose(3, true);
        lose(4, true);

        assertThat(counts()).containsExactly("null", "2", "1");
    }

    @Test
    void anOldLeaderThatIsAway_orWasReplaced_isNotSaidToHaveLostNothing() {
        nodes = List.of(node("n1", "leader"), node("n2", "down"));
        assertThat(counts()).containsExactly("null", "0", "null");

        nodes = List.of(node("n1", "leader"), node("n2", "follower"));
        events.add(event(Kind.LEFT, "n2", 4));
        assertThat(counts()).containsExactly("null", "0", "null");
    }

    @Test
    void whatIsInDoubt_orMayBeForgotten_isNoZero() {
        lose(1, false);
        assertThat(counts()).containsExactly("null", "null", "0");

        now += LostCommit.KEPT_MICROS;
        assertThat(counts()).containsExactly("null", "null", "null");
    }
}
