package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Read leases in a real group. `LeaseSimulationTest` tries the protocol itself.
class ReadLeaseTest {

    @TempDir Path root;

    private static void awaitLeases(List<LocalGroup.Node> nodes) throws Exception {
        // Each read makes a follower want a lease, so all are asked every time.
        Await.until("leases", () -> nodes.stream().filter(ReadLeaseTest::lacksLease).count() == 0);
    }

    private static boolean lacksLease(LocalGroup.Node node) {
        return node.log().leasedIndex().equals(LogIndex.NONE);
    }

    /// Commits on `leader`, and checks at once that no lease of `readers` misses the commit.
    private static void commitAndRead(LocalGroup.Node leader, List<LocalGroup.Node> readers)
            throws Exception {
        leader.commit("v" + System.nanoTime());
        var acknowledged = leader.machine().applied().index();
        for (var reader : readers) {
            var index = reader.log().leasedIndex();
            if (!index.equals(LogIndex.NONE)) {
                assertThat(index).as("on %s", reader.id()).isGreaterThanOrEqualTo(acknowledged);
            }
        }
    }

    @Test
    void noLeaseMissesACommit() throws Exception {
        try (var group = LocalGroup.started(root, 3)) {
            var leader = group.commit("first");
            var all = group.nodes();
            assertThat(leader.log().leasedIndex()).isEqualTo(LogIndex.NONE);
            all.forEach(node -> node.log().setLeaseMode(LeaseMode.ALL));
            awaitLeases(all);
            for (int i = 0; i < 20; i++) {
                commitAndRead(leader, all);
            }

            // A holder is cut off.
            var holder = group.followersOf(leader).getFirst();
            awaitLeases(all);
            group.isolate(holder);
            commitAndRead(leader, all);
            assertThat(holder.log().holdsReadLease()).isFalse();
            group.firewall().heal();

            awaitLeases(all);
            leader = group.awaitLeader();
            var next = group.followersOf(leader).getFirst();
            leader.log().transferLeadership(next.id(), Duration.ofSeconds(20));
            commitAndRead(group.awaitLeaderOtherThan(leader), all);

            // The leader is cut off, and a follower campaigns within its lease.
            awaitLeases(all);
            var old = group.awaitLeader();
            group.isolate(old);
            Elections.beginUnlessUnderWay(
                    group.followersOf(old).stream().map(LocalGroup.Node::log).toList());
            commitAndRead(group.awaitLeaderOtherThan(old), all);
            assertThat(old.log().holdsReadLease()).isFalse();
        }
    }
}
