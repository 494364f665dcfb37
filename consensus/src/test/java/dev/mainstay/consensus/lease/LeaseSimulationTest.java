package dev.mainstay.consensus.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.lease.SimulatedGroup.Fault;
import dev.mainstay.consensus.lease.SimulatedGroup.Reads;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// No read under a lease is stale in a [SimulatedGroup], unless a condition of the protocol is
/// broken.
class LeaseSimulationTest {

    private static final int SECONDS = 30;

    @Test
    void noReadIsStale() {
        check(LongStream.range(0, 100));
    }

    @Test
    @Tag("long")
    void noReadIsStale_withOtherSeeds() {
        check(new Random().longs(10_000));
    }

    private static void check(LongStream seeds) {
        var all = new Reads(0, 0, 0);
        for (long seed : seeds.toArray()) {
            var reads = new SimulatedGroup(seed, Fault.NONE).run(SECONDS);
            assertThat(reads.stale()).as("stale reads with the seed %d", seed).isZero();
            all = all.plus(reads);
        }
        assertThat(all.onLeaders()).isGreaterThan(10_000);
        assertThat(all.onFollowers()).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aBrokenCondition_givesAStaleRead(Fault fault) {
        var runs = LongStream.range(0, 1_000).mapToObj(seed -> new SimulatedGroup(seed, fault));
        assertThat(runs.anyMatch(group -> group.run(SECONDS).stale() > 0)).isTrue();
    }
}
