package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the SQL scripts for newer forms hold the answers that PostgreSQL 18 gives.
@Tag("blackbox")
@Tag("long")
@Tag("postgres18")
@EnabledIfEnvironmentVariable(named = "PG18_BIN", matches = ".+")
class RecordedAnswersTest {

    private static final Path SCRIPTS =
            Path.of("../sql/engine/src/test/resources/dev/mainstay/sql/scripts/postgres18");

    @Test
    void recordingAgain_changesNoScript(@TempDir Path scratch) throws IOException {
        var copies = Files.createDirectory(scratch.resolve("postgres18"));
        List<Path> scripts;
        try (var files = Files.list(SCRIPTS)) {
            scripts = files.filter(Files::isRegularFile).toList();
        }
        for (var script : scripts) {
            Files.copy(script, copies.resolve(script.getFileName()));
        }

        var recorder =
                ExternalCommand.run(
                        List.of("../bin/record-answers", copies.toString()),
                        Map.of(),
                        "",
                        Duration.ofMinutes(10));

        assertThat(recorder.succeeded()).as(recorder.err()).isTrue();
        assertThat(scripts)
                .isNotEmpty()
                .allSatisfy(script ->
                        assertThat(copies.resolve(script.getFileName()))
                                .hasSameTextualContentAs(script));
    }
}
