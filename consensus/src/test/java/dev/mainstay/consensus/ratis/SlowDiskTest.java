package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower's disk takes nothing for longer than its leader waits for an answer.
class SlowDiskTest {

    private static final int ENTRIES = 120;

    @TempDir private Path root;

    private final StuckDisk disk = new StuckDisk();

    private LocalGroup start() throws Exception {
        var group =
                new LocalGroup(
                        root,
                        3,
                        options -> {
                            options.properties.put("raft.server.rpc.request.timeout", "100ms");
                            // A heartbeat tells the commit index, after 0.3 of this time.
                            return options.electionTimeout(Duration.ofSeconds(5));
                        });
        group.node(0).start();
        group.node(1).start();
        group.elect();
        return disk.under(
                1,
                () -> {
                    group.node(2).start();
                    return group;
                });
    }

    /// Commits some entries one by one, and returns how many the leader has not sent to the slowest
    /// follower.
    private static long unsent(LocalGroup group) throws Exception {
        var leader = group.awaitLeader();
        for (int i = 0; i < ENTRIES; i++) {
            leader.commit("x" + i);
            Thread.sleep(Duration.ofMillis(20));
        }
        var division = Objects.requireNonNull(leader.log().current()).division();
        var next = Arrays.stream(division.getInfo().getFollowerNextIndices()).min().orElseThrow();
        return leader.log().lastIndex().value() + 1 - next;
    }

    @Test
    void aFollower_isSentWhatItsMemoryHolds_andCatchesUpLater() throws Exception {
        try (var group = start()) {
            assertThat(unsent(group)).isGreaterThan(ENTRIES / 4);
            var leader = group.awaitLeader().log();
            Await.until(
                    "it knows how far behind it is",
                    () ->
                            group.node(2)
                                    .log()
                                    .status()
                                    .committed()
                                    .equals(leader.status().committed()));

            disk.ready();

            Await.until("it has all", () -> group.node(2).machine().has("x" + (ENTRIES - 1)));
        } finally {
            disk.ready();
        }
    }

    /// The follower has all that it was sent, but its replies were lost with the connection.
    @Test
    void aFollowerWhoseAnswersWereLost_isSentMoreAtOnce() throws Exception {
        try (var group = start()) {
            assertThat(unsent(group)).isGreaterThan(ENTRIES / 4);
            var leader = group.awaitLeader();
            var follower = group.node(2);
            group.firewall().cut(follower.id(), leader.id());

            disk.ready();
            Await.until(
                    "it has what it was sent",
                    () -> follower.log().status().flushed().value() >= 0);
            Thread.sleep(Duration.ofMillis(300));
            group.firewall().heal();

            Await.until("it has all", () -> follower.machine().has("x" + (ENTRIES - 1)));
        } finally {
            disk.ready();
        }
    }
}
