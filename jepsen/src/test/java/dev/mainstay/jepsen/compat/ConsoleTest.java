package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Drives the console in headless Chromium against three nodes. The steps are in
/// `src/test/node/console.js`, which leaves a screenshot of every page in `target/console`.
@Tag("blackbox")
@Tag("long")
@Tag("clients")
@Tag("release")
@Needs({"node", "chromium"})
class ConsoleTest {

    private static final Path NODE = Path.of("src", "test", "node");

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void anOperator_seesFailuresAndBlockers_andActsOnThem(@TempDir Path archive)
            throws IOException {
        var browser =
                ExternalCommand.run(
                        List.of("sh", "-c", "command -v chromium"), Duration.ofMinutes(1));

        try (var cluster = MainstayCluster.startCalm(3)) {
            var command =
                    new ArrayList<>(
                            List.of(
                                    "node",
                                    NODE.resolve("console.js").toString(),
                                    browser.out().strip(),
                                    "target/console",
                                    archive.toString()));
            for (int node = 0; node < cluster.size(); node++) {
                command.add(cluster.sqlPort(node) + ":" + cluster.process(node).pid());
            }

            var ran = ExternalCommand.run(command, Duration.ofMinutes(5));

            assertThat(ran.exit()).as(ran.out() + ran.err()).isZero();
            assertThat(cluster.journals())
                    .containsPattern("refused: user=.operator. door=console")
                    .containsPattern("change: CANCEL SESSION .* in the console user=.operator.")
                    .containsPattern("change: TERMINATE SESSION .* in the console user=.operator.")
                    .containsPattern("change: ha.switchover .* in the console user=.operator.")
                    .containsPattern("duration: [0-9.]+ ms  statement: SELECT pg_sleep[(]0.2[)]")
                    .contains("ms  commit: INSERT INTO notes VALUES ($1)")
                    .doesNotContain("operator-password");
        }
    }
}
