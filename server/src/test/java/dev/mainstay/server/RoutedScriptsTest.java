package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.script.Player;
import dev.mainstay.sql.script.ScratchServer;
import dev.mainstay.sql.script.Script;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plays the SQL scripts and isolation scenarios of the module `sql` on a follower, in sessions
/// with `ha.route = leader`. The build runs this class a second time with tiny thresholds.
@Tag("routed")
class RoutedScriptsTest {

    private static final Path RESOURCES = Path.of("../sql/src/test/resources/dev/mainstay/sql");

    @TempDir static Path folder;
    private static List<Node> nodes;
    private static InetSocketAddress follower;

    @BeforeAll
    static void start() throws Exception {
        var first = InProcessNode.configure(folder, "n1", "ha.election_timeout = 3s");
        var second = InProcessNode.configure(folder, "n2", "ha.election_timeout = 3s");
        nodes = InProcessNode.found(first, second);
        first.awaitSql("alter system set autovacuum = off", "");
        var other = first.health("/primary") == 200 ? second : first;
        follower =
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), other.config().listen().sqlPort());
    }

    @AfterAll
    static void stop() throws Exception {
        for (var node : nodes) {
            node.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scripts/dml/merge.txt",
                "isolation/foreign-keys.txt",
                "isolation/order-of-row-locks.txt"
            })
    void answers_areThoseOfPostgres(String file) throws IOException {
        assertPlaysAsRecorded(RESOURCES.resolve(file));
    }

    /// Returns the files whose path contains the system property `script`.
    static List<Path> files() throws IOException {
        var files = new ArrayList<>(Script.find(RESOURCES.resolve("scripts")));
        files.addAll(Script.find(RESOURCES.resolve("isolation")));
        files.removeIf(file -> !file.toString().contains(System.getProperty("script", "")));
        return files;
    }

    @ParameterizedTest
    @MethodSource("files")
    @Tag("long")
    void answers_areThoseOfPostgres_inAllFiles(Path file) throws IOException {
        assertPlaysAsRecorded(file);
    }

    private static void assertPlaysAsRecorded(Path file) throws IOException {
        var script = Script.read(file);
        var found = Player.testing(() -> ScratchServer.routed(follower)).play(script);
        assertThat(script.firstDifference(found)).isEmpty();
    }
}
