package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plants wrong answers in `applications/frame.sh`, with shell functions for psql and pg_dump.
class ApplicationFrameTest {

    private static final String FRAME =
            """
            cd "$applications"
            psql() { cat >/dev/null; echo 15.0; }
            pg_dump() { echo rows; }
            . "$0" planted
            """;

    @TempDir private Path folder;

    @Test
    void equalCopies_pass() throws IOException {
        assertThat(passes("expect 1 echo 1")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "expect 1 echo 1000; true",
                "shows one echo two; true",
                "pg_dump() { echo rows of $*; }",
                "pg_dump() { [ $# -eq 2 ]; }",
                "psql() { cat >/dev/null; echo counts of $*; }"
            })
    void aWrongAnswer_anotherCopy_orAFailedDump_fails(String scenario) throws IOException {
        assertThat(passes(scenario)).isFalse();
    }

    private boolean passes(String scenario) throws IOException {
        Files.writeString(
                Files.createDirectory(folder.resolve("planted")).resolve("scenario.sh"), scenario);
        var frame = Path.of("applications", "frame.sh").toAbsolutePath().toString();
        var variables =
                Map.of(
                        "applications",
                        folder.toString(),
                        "version",
                        "15",
                        "PGHOST",
                        folder.toString(),
                        "PGPORT",
                        "1");
        return ExternalCommand.run(
                        List.of("bash", "-c", FRAME, frame), variables, "", Duration.ofMinutes(1))
                .succeeded();
    }
}
