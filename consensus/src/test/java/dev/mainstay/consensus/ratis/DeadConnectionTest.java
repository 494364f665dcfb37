package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections that an outage has left dead, without an error on either side.
class DeadConnectionTest {

    @TempDir Path root;

    @Test
    void aGroupWhoseConnectionsAllDied_worksAgain() throws Exception {
        try (var group = LocalGroup.started(root, 3, LocalGroup.Options::shortTimeout)) {
            var leader = group.commit("before");
            group.firewall().silently();
            for (var node : group.nodes()) {
                group.firewall().isolate(node.id(), group.ids());
            }
            Await.until("leaderless", () -> !leader.log().status().isLeader());
            // After this time every member has asked every other member for a vote.
            Thread.sleep(Duration.ofSeconds(2));

            group.firewall().heal();

            group.commit("after");
        }
    }

    @Test
    void aFollowerWhoseConnectionDied_hearsAgain() throws Exception {
        try (var group = LocalGroup.started(root, 3, LocalGroup.Options::shortTimeout)) {
            var leader = group.awaitLeader();
            var deaf = group.followersOf(leader).getFirst();
            group.firewall().silently();
            group.firewall().cut(leader.id(), deaf.id());
            group.commit("x");
            Await.until("it noticed", () -> !leader.id().equals(deaf.log().status().leader()));

            group.firewall().heal();

            Await.until("it hears", () -> deaf.machine().has("x"));
        }
    }

    /// Heartbeats have a connection of their own, and are answered all the time.
    @Test
    void aConnectionForEntriesThatDied_isReplaced() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("before");
            group.followersOf(leader).getFirst().stop();
            var follower = group.followersOf(leader).getLast();
            Await.until("there before", () -> follower.machine().has("before"));
            group.firewall().killDataTo(follower.id());
            var _ = leader.propose("x");
            Thread.sleep(Duration.ofSeconds(1));

            group.firewall().heal();

            Await.until("committed", () -> leader.machine().has("x"));
        }
    }
}
