package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers.Fitness;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderPreferenceTest {
    private static final Fitness FIT = new Fitness(false, Long.MAX_VALUE);

    @TempDir private Path root;

    private final List<MemberId> transfers = new ArrayList<>();
    private Fitness fitness = FIT;
    private long nanos;
    private final LeaderPreference preference =
            new LeaderPreference(_ -> fitness, transfers::add, () -> nanos);

    @Test
    void theVoterWithTheHighestPriority_getsTheLeadership_onceItHasKeptUp() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.commit("first");
            var server = Objects.requireNonNull(leader.log().current());
            var low = group.followersOf(leader).getFirst();
            var high = group.followersOf(leader).getLast();
            assertThat(transfersWithin(server, 60)).as("equal priorities").isEmpty();

            server.setPriorities(Map.of(low.id().name(), 1, high.id().name(), 2));
            for (var unfit :
                    List.of(Fitness.UNKNOWN, new Fitness(false, 0), new Fitness(true, 99))) {
                fitness = FIT;
                assertThat(transfersWithin(server, 9)).isEmpty();
                fitness = unfit;
                assertThat(transfersWithin(server, 20)).as("%s", unfit).isEmpty();
            }
            fitness = FIT;
            assertThat(transfersWithin(server, 11)).containsExactly(high.id());

            assertThat(transfersWithin(server, 20)).as("the probation has doubled").isEmpty();
            assertThat(transfersWithin(server, 1)).containsExactly(high.id());

            Await.until("all have it", () -> high.machine().has("first"));
            leader.log().transferLeadership(null, Duration.ofSeconds(30));
            assertThat(group.awaitLeaderOtherThan(leader).id()).isEqualTo(high.id());

            var follower = Objects.requireNonNull(low.log().current());
            Await.until("it follows", () -> high.id().equals(follower.leaderId()));
            follower.setPriorities(Map.of(low.id().name(), 1));
            assertThat(follower.turn()).as("it campaigns first").isZero();
            follower.setPriorities(Map.of(leader.id().name(), 1));
            assertThat(follower.turn()).as("it campaigns last").isOne();
        }
    }

    private List<MemberId> transfersWithin(RatisServer server, int seconds) {
        transfers.clear();
        for (int i = 0; i < seconds; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            preference.check(server);
        }
        return List.copyOf(transfers);
    }
}
