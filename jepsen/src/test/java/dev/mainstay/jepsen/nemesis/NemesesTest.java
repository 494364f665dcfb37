package dev.mainstay.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.NodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NemesesTest {

    private static final Nemeses NEMESES = Nemeses.standard();

    @Test
    void aFamily_isAllItsKinds_andAKindIsItself() {
        assertThat(NEMESES.named(List.of("kill")).stream().map(Nemeses::name))
                .containsExactly("kill/leader", "kill/follower", "kill/upstream", "kill/all");
        assertThat(NEMESES.named(List.of("partition/ring", "kill/all")).stream().map(Nemeses::name))
                .containsExactly("kill/all", "partition/ring");
    }

    @Test
    void names_areUnique() {
        assertThat(NEMESES.all().stream().map(Nemeses::name)).doesNotHaveDuplicates();
        assertThat(NEMESES.families())
                .containsExactly(
                        "kill",
                        "pause",
                        "partition",
                        "link",
                        "transfer",
                        "rolling",
                        "membership",
                        "left-behind",
                        "disk",
                        "power",
                        "clock",
                        "archive",
                        "setting",
                        "slow",
                        "port",
                        "crash",
                        "crash-point");
        assertThat(NEMESES.defaultFamilies()).endsWith("crash");
    }

    @Test
    void anUnknownName_isRefused_withThoseThatThereAre() {
        assertThatThrownBy(() -> NEMESES.named(List.of("kill", "flood")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("flood")
                .hasMessageContaining("left-behind");
    }

    /// In a ring each node is left with a majority, and no two with the same.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void aRing_leavesEveryNodeTwoNeighbours(long seed) throws Exception {
        var arena = new StillArena(5);

        begin("partition/ring", arena, seed);

        assertThat(arena.cut).hasSize(10);
        for (var node : ArenaQueries.all(arena)) {
            assertThat(arena.cut.stream().filter(wire -> wire.from() == node)).hasSize(2);
            assertThat(arena.cut.stream().filter(wire -> wire.to() == node)).hasSize(2);
        }
    }

    /// A leader that reaches everybody would have nothing cut that is in use.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aBridge_separatesTwoHalves_andIsNotTheLeader(long seed) throws Exception {
        var arena = new StillArena(5);

        begin("partition/bridge", arena, seed);

        assertThat(arena.cut).hasSize(8);
        assertThat(ArenaQueries.all(arena))
                .filteredOn(node -> arena.cut.stream().noneMatch(wire -> wire.from() == node))
                .hasSize(1)
                .doesNotContain(arena.leader().orElseThrow());
    }

    @Test
    void cascadingReplicas_countForNoMajority_andLoseTheirUpstreams() throws Exception {
        var arena = new StillArena(5, 3);
        assertThat(NEMESES.named(List.of("partition/ring")).getFirst().obstacle(arena)).isPresent();

        for (var seed = 0; seed < 20; seed++) {
            var random = new SplittableRandom(seed);
            var few = NEMESES.named(List.of("partition/minority")).getFirst().begin(arena, random);
            assertThat(ArenaQueries.voters(arena, few.targets())).hasSize(1);
            assertThat(ArenaQueries.votingFollower(arena, random)).isIn(1, 2);
        }
        arena.cut.clear();
        for (var seed = 0; seed < 20; seed++) {
            begin("partition/upstream", arena, seed);
        }

        assertThat(arena.cut).map(LinkEnds::toString).containsOnly("2>3", "3>2", "3>4", "4>3");
    }

    @Test
    void loss_isNeverMoreThanTheLinksBear() throws Exception {
        var arena = new StillArena(3);

        for (var seed = 0; seed < 50; seed++) {
            begin("link/loss", arena, seed);
        }

        assertThat(arena.mostLost).isEqualTo(4);
    }

    @Test
    void aPausedNode_isNoVictimOfWhatOnlyARunningOneShows() throws Exception {
        var arena = new StillArena(3);
        var paused = new NodeProcess(new ProcessBuilder("sleep", "60").start().pid());
        arena.processes.put(1, paused);
        try {
            paused.pause();
            Await.until("it is paused", Duration.ofSeconds(10), paused::isPaused);

            assertThat(ArenaQueries.awake(arena)).containsExactly(0, 2);
            assertThat(ArenaQueries.running(arena)).containsExactly(0, 1, 2);
        } finally {
            paused.kill();
        }
    }

    @Test
    void oneWay_cutsOneDirection_ofTheLeader() throws Exception {
        var arena = new StillArena(3);

        begin("partition/one-way-in", arena, 1);
        assertThat(arena.cut).containsExactlyInAnyOrder(new LinkEnds(1, 0), new LinkEnds(2, 0));

        arena.cut.clear();
        begin("partition/one-way-out", arena, 1);
        assertThat(arena.cut).containsExactlyInAnyOrder(new LinkEnds(0, 1), new LinkEnds(0, 2));
    }

    private static void begin(String name, Arena arena, long seed) throws Exception {
        var _ = NEMESES.named(List.of(name)).getFirst().begin(arena, new SplittableRandom(seed));
    }
}
