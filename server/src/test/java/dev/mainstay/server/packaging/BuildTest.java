package dev.mainstay.server.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.release.Build;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildTest {

    private static final Path CHECKOUT = Path.of("..").toAbsolutePath();
    private static final String GIT =
            "git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false";

    @ParameterizedTest
    @CsvSource({"0.4.0, 0.4.0,", "0.4.0+1a2b3c4d-dirty, 0.4.0, 1a2b3c4d-dirty"})
    void aMember_isShownByItsRelease(String reported, String version, @Nullable String commit) {
        var build = Build.parse(reported);

        assertThat(build).isEqualTo(new Build(version, commit));
        assertThat(Build.parse(build.toString())).isEqualTo(build);
    }

    @Test
    void theChartAndTheManual_nameTheVersionOfThePom() throws Exception {
        var version = info(CHECKOUT).getProperty("version");

        assertThat(version).matches("\\d+\\.\\d+\\.\\d+");
        assertThat(CHECKOUT.resolve("server/src/package/chart/Chart.yaml"))
                .content()
                .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
        for (var file : List.of("server/src/package/chart/values.yaml", "docs/kubernetes.md")) {
            assertThat(CHECKOUT.resolve(file)).content().contains("mainstay:" + version);
        }
        assertThat(CHECKOUT.resolve("docs/reference/sdk.md"))
                .content()
                .contains("client:" + version);
        assertThat(CHECKOUT.resolve("docs/test-an-application.md"))
                .content()
                .contains("client-junit:" + version);
        assertThat(CHECKOUT.resolve("client/example/pom.xml"))
                .content()
                .contains("<mainstay.version>" + version);
        var release = version.substring(0, version.lastIndexOf('.'));
        for (var file : List.of("README.md", "docs/upgrade.md")) {
            assertThat(CHECKOUT.resolve(file))
                    .content()
                    .contains("This is version " + release + ".");
        }
    }

    @Test
    @Needs("git")
    void buildInfo_tellsUncommittedChangesApart_andNeedsNoRepository(@TempDir Path folder)
            throws Exception {
        createCheckout(folder);
        var source = folder.resolve("sql/engine/src/main/Plan.java");
        var withoutGit = info(folder);
        run(folder, "git init -q && git add -A && " + GIT + " commit -qm first");
        var commit = run(folder, "git rev-parse HEAD").substring(0, 8);
        var clean = info(folder);
        Files.writeString(source, "one change");
        var changed = info(folder);
        Files.writeString(source, "two change");
        var changedAgain = info(folder);
        run(folder, "mkdir unpacked && git archive HEAD | tar -xf - -C unpacked");

        assertThat(withoutGit).containsEntry("commit", "unknown");
        assertThat(clean).containsEntry("commit", commit);
        assertThat(changed).containsEntry("commit", commit + "-dirty");
        assertThat(List.of(clean, changed, changedAgain))
                .extracting(info -> info.getProperty("sources"))
                .doesNotHaveDuplicates();
        assertThat(info(folder.resolve("unpacked"))).isEqualTo(clean);
    }

    private static void createCheckout(Path folder) throws Exception {
        run(
                folder,
                "mkdir bin; for m in consensus/support consensus statemachine sql sql/engine client"
                    + " client/proto server server/core server/protocols server/copies server/node"
                    + " server/tools; do mkdir -p $m/src/main; touch $m/pom.xml"
                    + " $m/src/main/Plan.java; done");
        for (var file : List.of("pom.xml", ".gitattributes", "bin/build-info")) {
            Files.copy(
                    CHECKOUT.resolve(file),
                    folder.resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        // If these sources come from an archive, its commit has replaced the placeholder.
        var script = folder.resolve("bin/build-info");
        var placeholder = "commit='\\$Format:%H\\$'";
        Files.writeString(script, Files.readString(script).replaceAll("commit='.*'", placeholder));
    }

    private static Properties info(Path checkout) throws Exception {
        var info = new Properties();
        info.load(new StringReader(run(checkout, "bin/build-info")));
        return info;
    }

    private static String run(Path folder, String command)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
        // Within a hook of git, these would name the real repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        var process = builder.redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
