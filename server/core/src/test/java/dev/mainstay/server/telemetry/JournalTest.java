package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// Writes the journal to a pipe that nobody reads, which simulates a hanging disk.
class JournalTest {

    private static final int CODE = 7;

    /// Runs in a process of its own, because it halts.
    static final class Talker {

        private Talker() {}

        public static void main(String[] arguments) {
            for (int i = 0; i < 20_000; i++) {
                LoggerFactory.getLogger(Talker.class).warn("more than a pipe holds: {}", i);
            }
            Journal.fatal(CODE, "the end", null);
        }
    }

    @Test
    void aProcess_goesOn_andEnds_thoughNobodyTakesItsJournal() throws Exception {
        var talker =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Dlogback.configurationFile=logback.xml",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Talker.class.getName())
                        .start();
        try {
            assertThat(talker.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(talker.exitValue()).isEqualTo(CODE);
        } finally {
            talker.destroyForcibly();
        }
    }
}
