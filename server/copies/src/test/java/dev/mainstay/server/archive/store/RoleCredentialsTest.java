package dev.mainstay.server.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs [RoleScenarios] in a network namespace that has only loopback, so that no fault can make
/// them ask a real metadata service or a real STS.
@Tag("long")
@Tag("kernel")
class RoleCredentialsTest {

    @Test
    void webIdentityAndInstanceRoles_workWhenChosen_andAreNeverAFallback(@TempDir Path folder)
            throws Exception {
        var output = folder.resolve("output");
        var command =
                new ProcessBuilder(
                        "unshare",
                        "--net",
                        "sh",
                        "-c",
                        "ip link set lo up && exec \"$@\"",
                        "-",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        RoleScenarios.class.getName(),
                        folder.toString());
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        var process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            assertThat(output).content().contains(RoleScenarios.PASSED);
        } finally {
            process.destroyForcibly();
        }
    }
}
