package dev.mainstay.jepsen.cluster;

import static dev.mainstay.jepsen.cluster.SdkJarTest.jar;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the programs of `resources/sdk` with the SDK's shaded jar, beside libraries of their own.
/// `-Dsdk.java.home` names another JDK for the programs.
@Tag("blackbox")
@Tag("long")
@Tag("clients")
class SdkApplicationsTest {

    private static final Path PROGRAMS = Path.of("src/test/resources/sdk").toAbsolutePath();
    private static final Path JDK =
            Path.of(System.getProperty("sdk.java.home", System.getProperty("java.home")));

    @TempDir static Path folder;
    private static ServerProcess node;

    @BeforeAll
    static void start() throws IOException {
        node = ServerProcess.create(folder, 1).getFirst();
        node.start("--init", "--tls");
        node.write(1);
        node.awaitSql("CREATE ROLE app SUPERUSER LOGIN", "|42710.*");
        node.run("certificate", "app", "--out", folder.toString());
    }

    @AfterAll
    static void stop() {
        node.kill();
    }

    @Test
    @Tag("release")
    void theSdk_runsBesideOlderGrpcNettyAndProtobuf() throws IOException {
        assertGreets("--class-path=" + libraries("older") + ":" + jar("client"));
    }

    @Test
    @Tag("release")
    void theSdk_runsOnTheModulePath() throws IOException {
        assertGreets(
                "--module-path=" + jar("client") + ":" + jar("postgresql") + ":" + jar("jspecify"),
                "--add-modules=" + SdkJarTest.MODULE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"boot3", "boot4"})
    void springBoot_needsOnlyTheUrl(String profile, @TempDir Path classes) throws IOException {
        var path =
                "--class-path=%s:%s:%s:%s"
                        .formatted(classes, PROGRAMS, libraries(profile), jar("client"));
        run(
                List.of(
                        JDK + "/bin/javac",
                        "-proc:none",
                        path,
                        "-d",
                        classes.toString(),
                        PROGRAMS + "/BootApplication.java"));
        // One tool for migrations has a URL of its own, and the other uses the application's pool.
        for (var tool : List.of("flyway", "liquibase")) {
            assertThat(node.sql("CREATE DATABASE " + profile + tool)).isEmpty();
            var url = url(profile + tool);

            assertThat(
                            java(
                                    List.of(
                                            path,
                                            "-Durl=" + url,
                                            "-Dspring." + tool + ".url=" + url),
                                    "example.BootApplication"))
                    .contains("rows: 0");
        }
    }

    private static String url(String database) {
        return "jdbc:mainstay://%s/%s?user=postgres&sslmode=require"
                .formatted(node.sqlAddress(), database);
    }

    private static void assertGreets(String... options) throws IOException {
        assertThat(
                        java(
                                List.of(options),
                                PROGRAMS + "/Greeting.java",
                                node.grpcAddress(),
                                folder.toString(),
                                url("postgres")))
                .isEqualTo("hello\nworld\n");
    }

    /// Returns the class path of a profile of `libraries.xml`.
    private static String libraries(String profile) throws IOException {
        var file = folder.resolve(profile);
        run(
                List.of(
                        "mvn",
                        "-B",
                        "-q",
                        "-f",
                        PROGRAMS + "/libraries.xml",
                        "-P" + profile,
                        "-Dmdep.outputFile=" + file,
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"));
        return Files.readString(file);
    }

    private static String java(List<String> options, String... program) throws IOException {
        var line = new ArrayList<>(List.of(JDK + "/bin/java", "-XX:TieredStopAtLevel=1"));
        line.addAll(options);
        line.addAll(List.of(program));
        return run(line);
    }

    private static String run(List<String> line) throws IOException {
        var ran = ExternalCommand.run(line, Duration.ofMinutes(10));
        assertThat(ran.exit()).as("%s%n%s", ran.err(), ran.out()).isZero();
        return ran.out();
    }
}
