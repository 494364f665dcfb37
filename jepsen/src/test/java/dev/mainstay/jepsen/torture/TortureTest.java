package dev.mainstay.jepsen.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.mutant.PlantedBug;
import dev.mainstay.jepsen.report.ScopedVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TortureTest {

    private static final PlantedBug MUTANT =
            new PlantedBug(
                    "gremlin",
                    "eats writes",
                    List.of("set"),
                    List.of(),
                    List.of("lost-write", "stale-read"),
                    30,
                    Map.of(),
                    List.of());

    @TempDir private Path folder = Path.of("");

    @Test
    void aConviction_namesTheMostTellingAnomaly_atTheStartOfItsLine() {
        assertThat(sentence("stale-read", "unavailable", "lost-write"))
                .isEqualTo("convicted of lost-write: mutant gremlin");
        assertThat(sentence("unavailable", "stale-read"))
                .isEqualTo("convicted of stale-read: mutant gremlin");
    }

    @Test
    void otherAnomalies_convictOfNothing() {
        assertThat(sentence("unavailable", "journal-error"))
                .isEqualTo("not convicted of any of [lost-write, stale-read]: mutant gremlin");
    }

    @Test
    void whatARunFound_stands_ifItsCleanUpFails() throws Exception {
        var arena = new FakeArena(folder);
        arena.failsToClose = true;
        var found = new RunDriver.Ran(new RunChecks(), Map.of(), false);

        var ran = Torture.closing(arena, _ -> found);

        assertThat(ran.findings().judgements())
                .filteredOn(judgement -> !judgement.verdict().isValid())
                .singleElement()
                .satisfies(judgement -> {
                    assertThat(judgement.id()).isEqualTo("run/clean-up");
                    assertThat(judgement.verdict().anomalies().getFirst().explanation())
                            .contains("not cleaned up");
                });
    }

    @Test
    void aRunThatFails_failsForItsOwnReason() {
        var arena = new FakeArena(folder);
        arena.failsToClose = true;

        assertThatThrownBy(() ->
                        Torture.closing(
                                arena,
                                _ -> {
                                    throw new IOException("no history");
                                }))
                .hasMessage("no history");
    }

    @Test
    void theReleaseOfALibrary_isThatOfItsFile() throws IOException {
        Files.createFile(folder.resolve("ratis-server-api-9.jar"));
        Files.createFile(folder.resolve("ratis-server-3.3.0.jar"));

        assertThat(Torture.release(folder, "ratis-server")).isEqualTo("3.3.0");
        assertThat(Torture.release(folder, "rocksdbjni")).isEmpty();
        assertThat(Torture.release(folder.resolve("none"), "rocksdbjni")).isEmpty();
    }

    private static String sentence(String... found) {
        var anomalies = Stream.of(found).map(name -> new Anomaly(name, List.of(), "")).toList();
        var verdict = CheckerVerdict.of("set", anomalies, Map.of());
        return Torture.sentence(MUTANT, List.of(new ScopedVerdict("set", verdict, 0)));
    }
}
