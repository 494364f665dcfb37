package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each restore and each promotion of an [ArchiveSimulation] gives the right state, or refuses with
/// the cause. Every fourth seed archives to S3. `-Dseed=N` begins the long form with that seed, and
/// `-Dseeds=N` says how many it runs.
@Tag("recovery")
class RandomRestoresTest {

    @TempDir private Path folder;
    private final Map<String, Integer> counts = new TreeMap<>();

    private void simulate(long seed, int steps) throws Exception {
        var scratch = Files.createDirectory(folder.resolve("seed" + seed));
        try (var simulation = new ArchiveSimulation(scratch, seed, seed % 4 == 0, counts)) {
            simulation.run(steps);
        } catch (AssertionError e) {
            throw new AssertionError("the seed " + seed + " fails", e);
        }
        DurableFiles.deleteTree(scratch);
    }

    @Test
    void aFixedSeed() throws Exception {
        simulate(3, 20);
        assertThat(counts).containsKeys("required restores", "refused restores");
    }

    @Test
    void aRestoreWithAWrongRow_isFound() throws Exception {
        try (var simulation = new ArchiveSimulation(folder, 3, false, counts)) {
            simulation.falsifyRestores(rows -> rows.merge(0, 999L, Long::sum));

            assertThatThrownBy(() -> simulation.run(0)).hasMessageContaining("the step of Copy");
        }
    }

    @Test
    @Tag("long")
    void randomSeeds() throws Exception {
        int seeds = Integer.getInteger("seeds", 24);
        long first = Long.getLong("seed", new Random().nextInt(1_000_000));
        for (long seed = first; seed < first + seeds; seed++) {
            simulate(seed, 80);
        }
        assertThat(counts)
                .containsKeys(
                        "required restores",
                        "refused restores",
                        "allowed promotions",
                        "refused promotions",
                        "switches",
                        "failovers");
    }
}
