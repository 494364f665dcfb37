package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An election ends although a vote takes longer than the election timeout.
class CandidacyTest {

    @TempDir Path root;

    private final List<SlowVotes> disks = new ArrayList<>();

    private LocalGroup start(int members, Duration timeout) throws Exception {
        return LocalGroup.started(
                root,
                members,
                options -> {
                    options.disks =
                            () -> {
                                disks.add(new SlowVotes());
                                return disks.getLast();
                            };
                    return options.electionTimeout(timeout);
                });
    }

    /// Only a bare majority survives. In the last case the first wait of four timeouts is too
    /// short.
    @ParameterizedTest(name = "{0} members, {1} slow, {2} ms")
    @CsvSource({"3, 1, 1000", "5, 1, 1000", "3, 2, 1800"})
    void survivorsWithSlowDisks_electALeader(int members, int slow, int millis) throws Exception {
        try (var group = start(members, Duration.ofMillis(400))) {
            var leader = group.commit("before");
            var followers = group.followersOf(leader);
            for (var node : followers.reversed().subList(0, slow)) {
                disks.get(group.nodes().indexOf(node)).delay = Duration.ofMillis(millis);
            }

            followers.subList(0, members / 2 - 1).forEach(LocalGroup.Node::stop);
            leader.stop();

            assertThat(group.commit("after").machine().commands()).contains("before", "after");
        }
    }

    @Test
    void anElection_addsOneSyncToThoseOfRatis() throws Exception {
        try (var group = start(2, Duration.ofSeconds(10))) {
            var leader = group.commit("before");
            var next = group.followersOf(leader).getFirst();
            disks.forEach(disk -> disk.syncs.set(0));

            leader.log().transferLeadership(next.id(), Duration.ofMinutes(1));
            group.commit("after");

            assertThat(disks).extracting(disk -> disk.syncs.get()).containsExactly(1, 1);
        }
    }

    @Test
    void aLeaderWhoseFollowersAreAsSlow_staysInOffice() throws Exception {
        var stuck = new StuckDisk();
        try (var group =
                new LocalGroup(
                        root,
                        3,
                        options -> {
                            options.diskStallTimeout = Duration.ofMillis(500);
                            options.properties.put(LocalGroup.FIRST_ELECTION + "min", "60s");
                            options.properties.put(LocalGroup.FIRST_ELECTION + "max", "61s");
                            return options;
                        })) {
            var log =
                    stuck.under(
                            3,
                            () -> {
                                group.startAll();
                                group.node(0).campaign();
                                Await.until(
                                        "elected", () -> group.node(0).log().status().isLeader());
                                return group.node(0).log();
                            });
            try {
                Await.until(
                        "a long stall",
                        () -> log.condition().syncMillis() >= SyncProbe.HANG_MILLIS);

                assertThat(log.status().isLeader()).isTrue();
            } finally {
                stuck.ready();
            }
        }
    }
}
