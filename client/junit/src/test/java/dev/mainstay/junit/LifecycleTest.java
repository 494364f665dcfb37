package dev.mainstay.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.support.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;

/// When the extension starts, repairs and destroys its cluster. A script stands for `mainstay`.
class LifecycleTest {

    private static final String COMMAND =
            """
            #!/bin/sh
            for folder; do :; done
            printf %s "$folder" >"$0.folder"
            echo "$2" >>"$0.verbs"
            while [ -e "$0.hold" ]; do sleep 0.01; done
            mkdir -p "$folder" && touch "$folder/cluster.json"
            case $5 in --set=*) echo "refused $5" && exit 1 ;; esac
            echo the leader is n1
            """;

    @TempDir private Path folder;
    private Path command;

    @BeforeEach
    void writeCommand() throws IOException {
        command = Files.writeString(folder.resolve("main stay"), COMMAND);
        assertThat(command.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void theClusterOfAClass_isRepairedBetweenTests_andOutlivesNestedClasses() throws IOException {
        var cluster = MainstayCluster.builder().command(command).build();
        var earlyUrl = cluster.jdbcUrl();

        cluster.beforeAll(context("class"));
        cluster.beforeEach(context("test"));
        assertThat(cluster.killLeader()).isSameAs(cluster.nodes().get(1));
        cluster.afterEach(context("test"));
        cluster.beforeAll(context("nested"));
        cluster.afterAll(context("nested"));
        assertThat(cluster.jdbcUrl()).isEqualTo(earlyUrl);
        cluster.afterAll(context("class"));

        assertThatThrownBy(cluster::jdbcUrl).hasMessage("the cluster is closed");
        assertThat(verbs()).containsExactly("start", "kill", "resume", "start", "destroy");
        assertThat(temporaryFolder()).doesNotExist();
    }

    @Test
    void theClusterOfATest_endsWithTheTest_evenAfterAnInterrupt() throws IOException {
        var cluster = MainstayCluster.builder().command(command).build();

        for (var test : List.of("first", "second")) {
            cluster.beforeEach(context(test));
            Thread.currentThread().interrupt();
            cluster.afterEach(context(test));
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(verbs()).containsExactly("start", "destroy", "start", "destroy");
    }

    @Test
    void aFailedStart_saysWhy_andLeavesNothing() throws IOException {
        var cluster = MainstayCluster.builder().command(command).set("key", "it's $HOME").build();

        assertThatThrownBy(cluster::jdbcUrl).hasMessageEndingWith("refused --set=key=it's $HOME");

        assertThat(verbs()).containsExactly("start", "destroy");
        assertThat(temporaryFolder()).doesNotExist();
    }

    @Test
    void aMissingCommand_isExplained() {
        var cluster = MainstayCluster.builder().command(folder.resolve("missing")).build();

        assertThatThrownBy(cluster::jdbcUrl).hasMessageContaining("-Dmainstay.command");
    }

    @Test
    void aJvmThatIsKilledDuringTheStart_leavesNothing() throws Exception {
        var hold = Files.createFile(Path.of(command + ".hold"));
        var jvm =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-Dmainstay.command=" + command,
                                "-cp",
                                System.getProperty("java.class.path"),
                                StartingJvm.class.getName())
                        .start();
        try {
            Await.until(() -> Files.exists(Path.of(command + ".verbs")));
        } finally {
            jvm.destroyForcibly().waitFor();
        }
        var temporary = temporaryFolder();
        Files.delete(hold);

        Await.until(() -> !Files.exists(temporary));
        assertThat(verbs()).containsExactly("start", "destroy");
    }

    @Test
    void nodesAreKilled_evenIfTheCommandIsGone_butNoOtherProcess() throws Exception {
        var cluster = MainstayCluster.builder().command(command).build();
        cluster.beforeAll(context("class"));
        var node = startAs("n0", temporaryFolder().toString());
        var other = startAs("n1", "another program");
        try {
            Files.delete(command);

            cluster.afterAll(context("class"));

            Await.until(() -> !node.isAlive());
            assertThat(other.isAlive()).isTrue();
            assertThat(temporaryFolder()).doesNotExist();
        } finally {
            node.destroy();
            other.destroy();
        }
    }

    /// Starts a process that waits, and writes its id into the node's folder.
    private Process startAs(String node, String argument) throws IOException {
        var process = new ProcessBuilder("sh", "-c", "read line", argument).start();
        var home = Files.createDirectory(temporaryFolder().resolve("cluster/" + node));
        Files.writeString(home.resolve("pid"), process.pid() + " birth\n");
        return process;
    }

    static final class StartingJvm {
        public static void main(String[] arguments) {
            System.out.println(new MainstayCluster().jdbcUrl());
        }
    }

    private List<String> verbs() throws IOException {
        return Files.readAllLines(Path.of(command + ".verbs"));
    }

    private Path temporaryFolder() throws IOException {
        return Path.of(Files.readString(Path.of(command + ".folder")), "..").normalize();
    }

    /// Returns a context that knows only its unique id.
    private static ExtensionContext context(String id) {
        var type = ExtensionContext.class;
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> id));
    }
}
