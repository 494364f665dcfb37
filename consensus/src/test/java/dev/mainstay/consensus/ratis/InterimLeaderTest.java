package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InterimLeaderTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @TempDir private Path root;

    @Test
    void whoAloneHasTheLastEntriesAndCannotApply_passesThemOnWithItsPlace() throws Exception {
        // The member that is behind lets others go first for half of this time.
        var timeout = Duration.ofSeconds(5);
        try (var group = LocalGroup.started(root, 3, options -> options.electionTimeout(timeout))) {
            var leader = group.awaitLeader();
            var behind = group.followersOf(leader).getFirst();
            var other = group.followersOf(leader).getLast();
            leader.commit("first");
            Await.until("all have it", () -> other.machine().has("first"));
            long term = leader.log().status().term();

            // The member cannot apply entries while the test holds this lock.
            synchronized (behind.machine()) {
                for (int i = 0; i < 20; i++) {
                    leader.commit("command " + i);
                }
                group.firewall().cut(leader.id(), other.id());
                leader.commit("last");
                leader.stop();

                Await.until("the other leads", () -> other.log().status().isReady());
                assertThat(other.log().offer())
                        .isEqualTo(new LeadershipOffer(other.log().status().term(), true));
                assertThat(other.log().status().term()).isGreaterThan(term + 1);
                assertThat(other.machine().has("last")).isTrue();
                other.commit("after");
            }
            Await.until("it has caught up", () -> behind.machine().has("after"));
            assertThat(behind.machine().commands()).isEqualTo(other.machine().commands());
        }
    }

    @Test
    void aSwitchover_waitsUntilItsTargetHasApplied_andWritesGoOn() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.awaitLeader();
            var behind = group.followersOf(leader).getFirst();
            var other = group.followersOf(leader).getLast();
            // Each commit then brings the leader a report of the member that is behind.
            group.firewall().cut(leader.id(), other.id());

            synchronized (behind.machine()) {
                leader.commit("first");
                leader.commit("second");
                Await.until("a backlog", () -> behind.log().condition().applyMillis() > 1_000);
                leader.commit("third");

                assertThatThrownBy(() ->
                                leader.log().transferLeadership(behind.id(), TIMEOUT.dividedBy(2)))
                        .hasMessageContaining("has not caught up");
                leader.commit("fourth");
            }
            leader.log().transferLeadership(behind.id(), Duration.ofSeconds(30));
            Await.until("it leads", () -> behind.log().status().isReady());
        }
    }

    @Test
    void theTargetOfASwitchover_passesTheLeadershipOn_ifItThenCannotApply() throws Exception {
        try (var group =
                LocalGroup.started(
                        root, 3, options -> options.electionTimeout(Duration.ofSeconds(3)))) {
            var leader = group.awaitLeader();
            var target = group.followersOf(leader).getFirst();
            leader.commit("first");
            Await.until("it has applied all", () -> target.machine().has("first"));

            synchronized (target.machine()) {
                leader.commit("second");
                leader.commit("third");
                assertThat(Elections.handOver(leader.log(), target.log())).isTrue();

                Await.until(
                        "another member serves",
                        () ->
                                group.followersOf(target).stream()
                                        .anyMatch(other ->
                                                other.log().status().isReady()
                                                        && other.log().offer().isPassedOn()));
            }
        }
    }

    @Test
    void whoIsSoonThrough_stays() {
        var spent = Duration.ofMillis(100);

        assertThat(InterimLeader.takesLong(0, 0, spent, TIMEOUT)).isFalse();
        assertThat(InterimLeader.takesLong(3, 0, spent, TIMEOUT)).isFalse();
        assertThat(InterimLeader.takesLong(1_000, 250, spent, TIMEOUT)).isFalse();
        assertThat(InterimLeader.takesLong(6_000, 250, spent, TIMEOUT)).isTrue();
        // One entry may be large.
        assertThat(InterimLeader.takesLong(2, 0, Duration.ofMillis(300), TIMEOUT)).isTrue();
    }
}
