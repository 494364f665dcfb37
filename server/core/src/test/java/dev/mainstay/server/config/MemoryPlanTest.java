package dev.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryPlanTest {

    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    @TempDir private Path folder;

    @Test
    void theSmallestNode_hasTheSizesOfTheDefaultOptions() throws Exception {
        var plan = MemoryPlan.of(GIB, null, null, null);

        assertThat(plan).isEqualTo(new MemoryPlan(752 * MIB, 64 * MIB, 32 * MIB));
        assertThat(Files.readAllLines(Path.of("../../bin/jvm.options")))
                .containsAll(plan.jvmOptions());
    }

    @Test
    void theParts_takeMostOfTheTotal_andTheStartedNodeFindsTheSamePlan() {
        for (long total = GIB; total <= 1024 * GIB; total *= 2) {
            var plan = MemoryPlan.of(total, null, null, null);
            long found = MemoryPlan.totalFor(plan.heapBytes(), total);

            assertThat(plan.heapBytes() + plan.blockCacheBytes() + plan.writeBufferBytes())
                    .isBetween(total / 4 * 3, total / 8 * 7);
            assertThat(MemoryPlan.of(found, plan.heapBytes(), null, null)).isEqualTo(plan);
        }
    }

    @Test
    void theDefaultOfMaxConnections_followsMemoryAndFileHandles() {
        long small = MemoryPlan.of(1L << 30, null, null, null).heapBytes();
        long large = MemoryPlan.of(2L << 30, null, null, null).heapBytes();

        assertThat(MemoryPlan.connectionsFor(small, 65_536)).isEqualTo(1_000);
        assertThat(MemoryPlan.connectionsFor(large, 65_536)).isEqualTo(6_000);
        assertThat(MemoryPlan.connectionsFor(large, 1_536)).isEqualTo(1_536);
        assertThat(MemoryPlan.connectionsFor(large, 0)).isEqualTo(500);
    }

    @Test
    void aPartThatIsSet_wins_andTheOthersMakeRoom() {
        var usual = MemoryPlan.of(16 * GIB, null, null, null);
        var largeCache = MemoryPlan.of(16 * GIB, null, 12 * GIB, 8 * MIB);
        var largeHeap = MemoryPlan.of(16 * GIB, 12 * GIB, null, null);

        assertThat(largeCache.blockCacheBytes()).isEqualTo(12 * GIB);
        assertThat(largeCache.writeBufferBytes()).isEqualTo(8 * MIB);
        assertThat(largeCache.heapBytes()).isLessThan(usual.heapBytes()).isLessThan(2 * GIB);
        assertThat(largeHeap.blockCacheBytes()).isLessThan(2 * GIB);
    }

    @Test
    void aSmallHeap_makesASmallNode_onALargeMachine() {
        assertThat(MemoryPlan.totalFor(752 * MIB, 96 * GIB)).isEqualTo(GIB);
        assertThat(MemoryPlan.totalFor(64 * MIB, 96 * GIB)).isEqualTo(GIB);
    }

    @Test
    void theLauncher_getsTheHeapFromTheFile_orNothingFromABadOne() throws Exception {
        var file = Files.writeString(folder.resolve("node.conf"), "memory { total = 5 GiB }");

        assertThat(HeapOptions.of("server", "--config", file.toString())).contains("-Xmx1776m ");
        assertThat(HeapOptions.of("server", "--config=" + file)).contains("-Xmx1776m ");
        assertThat(HeapOptions.of("server", "--config")).isEmpty();
        Files.writeString(file, "memory.total = 5 MiB");
        assertThat(HeapOptions.of("server", "--config", file.toString())).isEmpty();
    }
}
