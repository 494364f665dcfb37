package dev.mainstay.jepsen.cluster;

import static dev.mainstay.jepsen.cluster.ServerProcess.setting;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that return with their disks after a restore or a recovery form no second primary.
@Tag("blackbox")
@Tag("long")
@Tag("recovery")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ReturningNodesTest {

    private static final String REPLACED = "was replaced by mainstay restore or recover at ";

    @TempDir private Path folder;
    private final List<ServerProcess> all = new ArrayList<>();

    @AfterEach
    void stop() {
        all.forEach(ServerProcess::kill);
    }

    private List<ServerProcess> nodes(String name, int count) throws IOException {
        var nodes = ServerProcess.create(folder.resolve(name), count);
        all.addAll(nodes);
        return nodes;
    }

    private static void assertStaysDown(ServerProcess old, ServerProcess successor)
            throws IOException {
        old.start();
        old.awaitExit(REPLACED + successor.grpcAddress());
        assertThat(old.journal()).doesNotContain("ready to accept");
    }

    /// Goes on with the old cluster, as the message of its nodes says.
    private static void undoStop(List<ServerProcess> old) throws IOException {
        for (var node : old) {
            var marker = node.directory().resolve("superseded");
            assertThat(node.journal()).contains("delete " + marker);
            Files.delete(marker);
            node.start();
        }
    }

    @Test
    void aRestoreAtAMembersAddress_stopsTheOldNodes_unlessItIsACopy() throws IOException {
        var nodes = nodes("origin", 3);
        for (var node : nodes) {
            node.configure(setting("cluster.peers", nodes));
            node.start();
        }
        var old = nodes.subList(0, 2);
        var first = old.getFirst();
        var restored = nodes.getLast();
        first.awaitHealth("ok", 3);
        first.write(1);
        first.awaitNumbers("1");
        var backup = folder.resolve("backup").toString();
        first.run("backup", backup);
        restored.loseDisk();

        var copy = nodes("copy", 1).getFirst();
        copy.run("restore", backup, "--copy");
        copy.start();
        copy.write(9);
        for (var node : old) {
            node.kill();
            node.configure();
            node.start();
        }
        first.write(2);
        first.awaitNumbers("1,2");
        copy.kill();

        // The two clusters share neither a certificate authority nor a list of peers.
        restored.configure();
        restored.run("restore", backup, "--replace", "--tls");
        restored.start();
        restored.write(3);
        restored.awaitNumbers("1,3");
        for (var node : old) {
            node.awaitExit(REPLACED + restored.grpcAddress());
        }
        for (var node : old) {
            assertStaysDown(node, restored);
        }
        Files.delete(first.directory().resolve("superseded"));
        assertStaysDown(first, restored);
        restored.kill();
        assertStaysDown(first, restored);

        undoStop(old);
        first.write(2);
        old.forEach(ServerProcess::kill);

        // The commits that the restore has lost can still be read.
        first.move();
        first.run("recover", "--yes", "--copy");
        first.start();
        first.awaitNumbers("1,2");
    }

    @Test
    @Tag("release")
    void throughTheArchive_onlyAReplacement_fencesTheOldCluster() throws IOException {
        var nodes = nodes("hosts", 2);
        var old = nodes.getFirst();
        var other = nodes.getLast();
        var archive = Files.createDirectory(folder.resolve("archive"));
        var url = "file://" + archive;
        var fenced = "SELECT detail FROM ha.health WHERE status = 'fenced'";
        old.start("--init");
        old.write(1);
        old.awaitSql("ALTER SYSTEM SET ha.archive = '" + url + "'", "");
        old.awaitSql("SELECT count(*) FROM ha.recovery_window", "1");
        var backup = folder.resolve("backup").toString();
        old.run("backup", backup);

        other.run("restore", "--archive", url, "--copy");
        other.start();
        other.awaitSql("SELECT timeline FROM ha.recovery_window", ".*-trial");
        other.write(9);
        other.kill();
        assertThat(other.attempt("recover", "--yes").err()).contains("--replace", "--copy");
        assertThat(archive.resolve("epochs")).doesNotExist();
        other.loseDisk();
        old.kill();
        old.start();
        old.write(2);

        other.run("restore", backup, "--replace");
        old.awaitSql(
                fenced, ".*a replacement at " + other.grpcAddress() + " has claimed epoch 2.*");
        old.awaitJournal("mainstay site resume --force");
        other.start();
        other.write(3);
        old.kill();
        old.run("recover", "--yes", "--replace");
        other.awaitSql(fenced, ".*a recovery at .* has claimed epoch 3.*");
        old.start();
        old.write(4);
        old.awaitNumbers("1,2,4");

        // The commits of the fenced cluster can be read beside its successor.
        other.kill();
        other.run("recover", "--yes", "--copy");
        other.start();
        other.write(5);
        other.awaitNumbers("1,3,5");
        old.write(6);
    }

    @Test
    void aReplacingRecovery_needsNoArchive_andAForcedOneOutlivesALostArchive() throws IOException {
        var node = nodes("host", 1).getFirst();
        node.start("--init");
        node.write(1);
        node.kill();
        node.run("recover", "--yes", "--replace");
        node.start();
        var archive = Files.createDirectory(folder.resolve("archive"));
        node.awaitSql("ALTER SYSTEM SET ha.archive = 'file://" + archive + "'", "");
        node.awaitSql("SELECT count(*) FROM ha.recovery_window", "1");
        node.kill();

        Files.move(node.directory().resolve("before-recovery"), folder.resolve("kept"));
        Files.move(archive, folder.resolve("lost"));
        assertThat(node.attempt("recover", "--yes", "--replace").err()).contains("add --force");
        node.run("recover", "--yes", "--replace", "--force");
        node.start();
        node.write(2);
        node.awaitNumbers("1,2");
    }

    @Test
    void withTls_aCopyOfOtherData_underTheClustersId_stopsNoNode() throws IOException {
        var nodes = nodes("origin", 2);
        var old = nodes.getFirst();
        var other = nodes.getLast();
        for (var node : nodes) {
            node.configure(setting("cluster.peers", List.of(node)));
            node.start();
        }
        old.write(1);
        other.write(9);
        old.kill();
        var group = Files.readAllLines(old.directory().resolve("identity")).get(1);

        // The first restore takes the id, and the second names that id as its ancestor.
        for (var line : List.of(group.replace("group ", "node.group = \"") + "\"", "")) {
            var backup = folder.resolve("backup" + line.length()).toString();
            other.run("backup", backup);
            other.loseDisk();
            other.configure(setting("cluster.peers", nodes), line);
            other.run("restore", backup, "--replace");
            other.start();
            other.awaitNumbers("9");
        }
        old.configure(setting("cluster.peers", nodes));
        old.start();
        old.awaitSql("SELECT detail FROM ha.health", ".*claims without proof.*");
        old.write(2);
    }

    @Test
    void aRestoreOnANewPeer_stopsTheOldNodes_andKeepsTheStandbyFromTakingOver() throws IOException {
        var easts = nodes("east", 2);
        var wests = nodes("west", 1);
        var old = easts.getFirst();
        var restored = easts.getLast();
        var west = wests.getFirst();
        old.configure(setting("cluster.peers", List.of(old)));
        old.start();
        west.configure(
                setting("cluster.peers", wests), setting("cluster.standby_of", List.of(old)));
        west.start();
        old.write(1);
        west.awaitNumbers("1");
        var backup = folder.resolve("backup").toString();
        old.run("backup", backup);
        old.kill();

        for (var node : easts) {
            node.configure(setting("cluster.peers", easts));
        }
        restored.run("restore", backup, "--replace", "--tls");
        restored.start();
        restored.write(2);
        assertStaysDown(old, restored);

        // A node that has joined the new cluster speaks for it too.
        old.loseDisk();
        old.start();
        old.awaitNumbers("1,2");
        assertThat(west.attempt("site", "promote").err()).contains("the primary was restored");
    }

    @Test
    void aRecoveredStandby_stopsItsPrimary_andARestoredCopyAtItsAddressDoesNot()
            throws IOException {
        var easts = nodes("east", 1);
        var wests = nodes("west", 1);
        var east = easts.getFirst();
        var west = wests.getFirst();
        east.configure(setting("cluster.peers", easts));
        east.start();
        west.configure(setting("cluster.peers", wests), setting("cluster.standby_of", easts));
        west.start();
        east.write(1);
        west.awaitNumbers("1");
        var backup = folder.resolve("backup").toString();
        east.run("backup", backup);
        east.kill();
        west.kill();

        var kept = Files.move(west.directory(), folder.resolve("kept"));
        west.run("restore", backup, "--copy");
        west.start();
        west.awaitNumbers("1");
        east.start();
        east.write(2);

        west.loseDisk();
        Files.move(kept, west.directory());
        west.run("recover", "--yes", "--replace");
        west.start();
        east.awaitExit(REPLACED + west.grpcAddress());
    }
}
