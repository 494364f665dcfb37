package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The basic guarantees of a replicated log, in a group of three.
class GroupTest {

    @TempDir Path root;

    @Test
    void commands_areAppliedInOneOrder_onEveryMember() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();

            for (int i = 0; i < 100; i++) {
                var _ = leader.propose("c" + i);
            }

            for (var node : group.nodes()) {
                Await.until("100 commands on " + node.id(), () -> node.machine().count() == 100);
                assertThat(node.machine().commands()).isEqualTo(numbered(100));
                assertThat(node.log().gauges().keySet()).anyMatch(n -> n.startsWith("ratis."));
            }
        }
    }

    private static List<String> numbered(int count) {
        var names = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            names.add("c" + i);
        }
        return names;
    }

    @Test
    void readIndex_coversWhatWasCommitted_onEveryMember() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            leader.commit("x");
            var applied = leader.machine().applied().index();

            for (var node : group.nodes()) {
                var reaches = new ArrayList<ReadIndex.Reach>();
                Await.until(
                        "a leader known to " + node.id(),
                        () -> {
                            if (node.readIndex() instanceof ReadIndex.Reach reach) {
                                reaches.add(reach);
                            }
                            return !reaches.isEmpty();
                        });
                assertThat(reaches.getFirst().index()).isGreaterThanOrEqualTo(applied);
            }
        }
    }

    @Test
    void anotherLeads_whenTheLeaderDies_beforeItsSilenceSaysSomething() throws Exception {
        var longerThanThisTest = Duration.ofMinutes(5);
        try (var group =
                LocalGroup.started(
                        root, 3, options -> options.electionTimeout(longerThanThisTest))) {
            var first = group.awaitLeader();
            first.commit("before");

            first.stop();
            var second = group.awaitLeaderOtherThan(first);
            second.commit("after");

            assertThat(second.machine().commands()).containsExactly("before", "after");
            Await.until("told", () -> second.heard().readyTerm() == second.log().status().term());
        }
    }
}
