package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.support.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each restore and each promotion of an [ArchiveSimulation] gives the right state, or refuses with
/// the cause. Every fourth seed archives to S3. `-Dseed=N` begins the long form with that seed, and
/// `-Dseconds=N` says how long it tries further ones.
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
    @Tag("long")
    void randomSeeds() throws Exception {
        var deadline = Deadline.in(Duration.ofSeconds(Long.getLong("seconds", 180)));
        long first = Long.getLong("seed", new Random().nextInt(1_000_000));
        for (long seed = first; seed < first + 4 || !deadline.hasPassed(); seed++) {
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
