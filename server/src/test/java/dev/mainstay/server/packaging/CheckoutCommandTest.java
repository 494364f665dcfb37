package dev.mainstay.server.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `bin/mainstay` in a checkout of empty files, whose launcher only notes its command.
class CheckoutCommandTest {

    private static final FileTime SOURCES = FileTime.from(Instant.parse("2020-01-01T00:00:00Z"));
    private static final FileTime JARS = FileTime.from(Instant.parse("2020-01-02T00:00:00Z"));
    private static final FileTime CACHE = FileTime.from(Instant.parse("2020-01-03T00:00:00Z"));
    private static final FileTime LATER = FileTime.from(Instant.parse("2020-01-04T00:00:00Z"));

    @TempDir private Path home;

    @BeforeEach
    void createBuiltCheckout() throws IOException {
        script("bin/mainstay", Files.readString(Path.of("../bin/mainstay")));
        script("bin/java-home", "#!/bin/sh\necho '" + home + "'\n");
        script("bin/java", "#!/bin/sh\n");
        script("bin/launcher", "#!/bin/sh\necho $1 >>'" + home.resolve("commands") + "'\n");
        touch("pom.xml", SOURCES);
        for (var module :
                List.of(
                        "consensus/support",
                        "consensus",
                        "statemachine",
                        "sql",
                        "sql/engine",
                        "client",
                        "client/proto",
                        "server/core",
                        "server/protocols",
                        "server/copies",
                        "server/node",
                        "server/tools",
                        "server")) {
            touch(module + "/pom.xml", SOURCES);
            touch(module + "/src/main", SOURCES);
            var jar = module.replace("consensus/", "").replace('/', '-') + "-1.jar";
            touch("server/target/" + (module.equals("server") ? "" : "lib/") + jar, JARS);
        }
        touch("server/target/lib/.built", CACHE);
    }

    @Test
    void makesTheClassCacheAgain_once_afterMavenHasWrittenAJarOfTheSameSources() throws Exception {
        assertThat(run("status")).containsExactly("status");

        touch("server/target/lib/sql-1.jar", LATER);

        assertThat(run("server")).as("a node's start waits for no build").containsExactly("server");
        assertThat(run("status")).containsExactly("warmup", "status");
        assertThat(run("status")).containsExactly("status");
    }

    /// Returns the commands that have reached the launcher.
    private List<String> run(String command) throws IOException, InterruptedException {
        var commands = home.resolve("commands");
        Files.deleteIfExists(commands);
        var process =
                new ProcessBuilder(home.resolve("bin/mainstay").toString(), command)
                        .redirectErrorStream(true)
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).doesNotContain("mainstay:");
        return Files.readAllLines(commands);
    }

    private void script(String name, String text) throws IOException {
        assertThat(write(name, text).toFile().setExecutable(true)).isTrue();
    }

    private void touch(String name, FileTime time) throws IOException {
        Files.setLastModifiedTime(write(name, ""), time);
    }

    private Path write(String name, String text) throws IOException {
        var file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
