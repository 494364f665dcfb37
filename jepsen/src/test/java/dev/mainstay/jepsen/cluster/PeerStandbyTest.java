package dev.mainstay.jepsen.cluster;

import static dev.mainstay.jepsen.cluster.ServerProcess.setting;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A second site that its nodes create from `cluster.peers` and `cluster.standby_of` alone.
@Tag("blackbox")
@Tag("long")
@Tag("sites")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PeerStandbyTest {

    private static final String STANDBY_OF = "cluster.standby_of";

    @TempDir private Path folder;
    private final List<ServerProcess> all = new ArrayList<>();

    @AfterEach
    void stop() {
        all.forEach(ServerProcess::kill);
    }

    private List<ServerProcess> site(String name, int count) throws IOException {
        var nodes = ServerProcess.create(folder.resolve(name), count);
        all.addAll(nodes);
        return nodes;
    }

    private static void start(List<ServerProcess> site, String... lines) throws IOException {
        for (var node : site) {
            node.configure(setting("cluster.peers", site), String.join("\n", lines));
            node.start();
        }
    }

    @Test
    void peers_becomeAStandby_andKeepWhicheverSideTheyAreOn() throws IOException {
        var easts = site("east", 1);
        var wests = site("west", 3);
        var east = easts.getFirst();
        var first = wests.getFirst();
        var last = wests.getLast();
        start(wests, setting(STANDBY_OF, easts), "cluster.create = false");
        first.awaitJournal("waits for its primary");
        assertThat(first.directory().resolve("identity")).doesNotExist();

        start(easts);
        east.write(1);
        for (var node : wests) {
            node.awaitHealth("standby", 3);
            node.awaitNumbers("1");
        }
        assertThat(last.sql("INSERT INTO t VALUES (0)")).startsWith("25006");

        // Neither a restart nor a lost disk needs the primary.
        east.kill();
        last.kill();
        last.start();
        last.awaitNumbers("1");
        first.loseDisk();
        first.start();
        first.awaitJournal("has joined the cluster");
        first.awaitNumbers("1");
        east.start();
        east.write(2);
        first.awaitHealth("standby", 3);

        last.run("site", "switchover");
        last.write(3);
        east.awaitNumbers("1,2,3");
        first.loseDisk();
        first.start();
        first.awaitJournal("has joined the cluster");
        first.awaitHealth("ok", 3);
        first.write(4);

        // The former primary loses everything, and gets its certificate from the former standby.
        east.loseDisk();
        start(easts, setting(STANDBY_OF, wests));
        east.awaitNumbers("1,2,3,4");
        wests.forEach(ServerProcess::kill);
        east.run("site", "promote", "--force");
        east.kill();
        east.start();
        east.write(5);
        east.awaitNumbers("1,2,3,4,5");
    }

    @Test
    void peers_becomeTheStandbyOfAnArchive_onceItHasABackup() throws IOException {
        var easts = site("east", 1);
        var wests = site("west", 2);
        var east = easts.getFirst();
        var url = "file://" + Files.createDirectory(folder.resolve("archive"));
        start(wests, STANDBY_OF + " = " + url);
        wests.getFirst().awaitJournal("waits for its primary");

        start(easts);
        east.write(1);
        east.awaitSql("ALTER SYSTEM SET archive_timeout = 1", "");
        east.awaitSql("ALTER SYSTEM SET ha.archive = '" + url + "'", "");
        east.write(2);
        for (var node : wests) {
            node.awaitHealth("standby", 2);
            node.awaitNumbers("1,2");
            assertThat(node.directory().resolve("tls/node.crt")).exists();
        }
    }

    @Test
    void thePrimary_namesASilentStandby_inItsHealthAndItsMetrics() throws Exception {
        var easts = site("east", 1);
        var wests = site("west", 1);
        var east = easts.getFirst();
        var west = wests.getFirst();
        start(easts);
        start(wests, setting(STANDBY_OF, easts));
        east.write(1);
        west.awaitNumbers("1");
        var series = "mainstay_copy_lag_seconds{copy=\"%s\"} ".formatted(west.grpcAddress());
        Await.until(
                "the standby is watched",
                Duration.ofMinutes(1),
                () -> east.metrics().contains(series));
        west.kill();

        east.awaitSql(
                "SELECT detail FROM ha.health",
                "[^;]*; the standby at %s has been silent for at least \\d+ s"
                        .formatted(west.grpcAddress()));
        assertThat(east.metrics()).containsPattern(Pattern.quote(series) + "\\d\\d");
        east.run("site", "forget", west.grpcAddress());
        east.awaitSql("SELECT detail FROM ha.health", "[^;]*");
    }
}
