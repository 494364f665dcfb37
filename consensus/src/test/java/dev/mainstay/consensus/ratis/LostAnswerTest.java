package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A connection breaks while a follower's answer is on its way: the follower has the entry, the
/// leader does not know, and nobody proposes another one.
class LostAnswerTest {

    @TempDir Path root;

    /// Proposes `command`; its confirmation is lost with the connection.
    private static void proposeAndLose(LocalGroup group, LocalGroup.Node leader, String command)
            throws Exception {
        var followers = group.followersOf(leader);
        followers.getFirst().stop();
        var follower = followers.getLast();
        leader.commit("before");
        Await.until("there before", () -> follower.machine().has("before"));
        group.firewall().cut(follower.id(), leader.id());
        var _ = leader.propose(command);
        Await.until(
                "the follower has it",
                () ->
                        leader.log().lastIndex().value() > leader.log().status().committed().value()
                                && follower.log()
                                        .status()
                                        .flushed()
                                        .equals(leader.log().lastIndex()));
        // The answer leaves a moment after the entry is on disk.
        Thread.sleep(Duration.ofMillis(500));
        group.firewall().heal();
    }

    @Test
    void anEntryWhoseAnswerWasLost_isCommitted_withoutAnotherOne() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();

            proposeAndLose(group, leader, "x");

            Await.until("committed", () -> leader.machine().has("x"));
        }
    }

    @Test
    void anEntryIsSentBeforeTheLastIsAnswered_andBothOutliveTheConnection() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var followers = group.followersOf(leader);
            followers.getFirst().stop();
            var follower = followers.getLast();
            leader.commit("before");
            Await.until("there before", () -> follower.machine().has("before"));
            var held = group.firewall().held();
            group.firewall().cut(follower.id(), leader.id());

            var _ = leader.propose("first");
            Await.until("its answer is held back", () -> !held.isEmpty());
            var _ = leader.propose("second");

            Await.until("the second has arrived", () -> unreadBytes(held) > 0);
            assertThat(leader.machine().has("first")).isFalse();
            group.firewall().heal();
            Await.until("both are applied", () -> follower.machine().count() == 3);
        }
    }

    private static int unreadBytes(Set<Socket> connections) throws IOException {
        int bytes = 0;
        for (var connection : connections) {
            bytes += connection.getInputStream().available();
        }
        return bytes;
    }

    /// A follower refuses an entry that it has already committed.
    @Test
    void anEntryThatTheFollowerHasCommitted_isNotSentForEver() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var followers = group.followersOf(leader);
            var deaf = followers.getFirst();
            leader.commit("before");
            Await.until("there before", () -> deaf.machine().has("before"));
            group.firewall().cut(deaf.id(), leader.id());
            leader.commit("x");
            Await.until("committed there", () -> deaf.machine().has("x"));
            group.firewall().heal();

            Await.until(
                    "the leader knows",
                    () -> leader.log().matchIndex(deaf.id()).equals(leader.log().lastIndex()));
        }
    }
}
