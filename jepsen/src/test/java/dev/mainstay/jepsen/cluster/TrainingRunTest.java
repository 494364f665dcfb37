package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The build ignores a failure of its training run, which would leave the class cache incomplete.
@Tag("blackbox")
@Tag("long")
@Tag("release")
class TrainingRunTest {

    @Test
    void theTrainingRun_succeeds(@TempDir Path folder) throws IOException {
        var program = Path.of(System.getProperty("mainstay.home", ""), "bin/mainstay");
        var line = List.of(program.toString(), "warmup", folder.resolve("run").toString());

        var ran = ExternalCommand.run(line, Duration.ofMinutes(5));

        assertThat(ran.exit()).as(ran.err()).isZero();
    }
}
