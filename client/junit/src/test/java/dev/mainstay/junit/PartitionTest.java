package dev.mainstay.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.Mainstay;
import dev.mainstay.client.MainstayException;
import dev.mainstay.client.ReadMode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Partitions of real nodes. The tests of `client/example` kill, freeze and restart them.
@Tag("long")
@Tag("faults")
@Tag("release")
@ExtendWith(MainstayCluster.class)
class PartitionTest {

    @Test
    void aLeaderThatIsCutOff_isReplaced_andCatchesUpAfterTheHeal(MainstayCluster cluster)
            throws InterruptedException {
        var old = cluster.partitionLeader();
        var elected = cluster.leader();
        assertThat(elected).isNotEqualTo(old);

        try (var minority = clientOf(old).connect();
                var majority = clientOf(elected).connect()) {
            majority.put("key", "value");
            assertThat(minority.get("key", ReadMode.local()).entries()).isEmpty();

            cluster.heal();

            assertThat(minority.get("key").entries()).hasSize(1);
        }
        assertThat(cluster.database().get("key").entries()).hasSize(1);
        assertThat(cluster.logs(10_000)).containsPattern(elected + " .* leads the group");
    }

    /// A follower forwards writes over gRPC, so it would not do to cut only Raft's connections.
    @Test
    void aFollowerThatIsCutOff_cannotForwardAWrite(MainstayCluster cluster)
            throws InterruptedException {
        var leader = cluster.leader();
        var follower = cluster.nodes().get((cluster.nodes().indexOf(leader) + 1) % 3);

        try (var minority = clientOf(follower).timeout(Duration.ofSeconds(15)).connect();
                var majority = clientOf(leader).connect()) {
            minority.put("before", "value");
            cluster.partition(follower);

            assertThatThrownBy(() -> minority.put("during", "value"))
                    .isInstanceOf(MainstayException.class);
            assertThat(majority.get("during").entries()).isEmpty();
        }
    }

    private static Mainstay.Builder clientOf(MainstayCluster.Node node) {
        return Mainstay.builder(node.grpcAddress()).discovers(false).timeout(Duration.ofMinutes(1));
    }
}
