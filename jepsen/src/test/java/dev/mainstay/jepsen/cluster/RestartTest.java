package dev.mainstay.jepsen.cluster;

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

/// No data is lost or hidden when nodes return alone, with old disks, or at new addresses.
@Tag("blackbox")
@Tag("long")
@Tag("faults")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RestartTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final String FILL_LOG =
            """
            DO $$ BEGIN
              CREATE TABLE IF NOT EXISTS filler (id uuid);
              FOR i IN 1..200 LOOP
                INSERT INTO filler SELECT gen_random_uuid() FROM generate_series(1, 200);
                COMMIT;
              END LOOP;
            END $$
            """;

    @TempDir private Path folder;
    private final List<ServerProcess> nodes = new ArrayList<>();

    @AfterEach
    void killAll() {
        nodes.forEach(ServerProcess::kill);
    }

    private void found(int count, String... settings) throws IOException {
        nodes.addAll(ServerProcess.create(folder, count));
        for (var node : nodes) {
            node.configure(
                    ServerProcess.setting("cluster.peers", nodes),
                    "startup.warm_up = false",
                    String.join("\n", settings));
            node.start();
        }
        nodes.getFirst().awaitHealth(count > 2 ? "ok" : "critical", count);
        nodes.getFirst().write(1);
        nodes.forEach(node -> node.awaitNumbers("1"));
    }

    private void assertRestores(String backup, String numbers) throws IOException {
        killAll();
        var restored = ServerProcess.create(folder.resolve("restored"), 1).getFirst();
        nodes.add(restored);
        restored.run("restore", backup, "--replace");
        restored.start();
        restored.awaitNumbers(numbers);
    }

    @Test
    @Tag("release")
    void aNodeThatReturnsAlone_backsUpWhatItHadShown_orRefuses() throws IOException {
        found(2);
        killAll();
        var node = nodes.getFirst();
        var backup = folder.resolve("backup").toString();
        var applied = node.directory().resolve("db.applied");
        var position = Files.readAllBytes(applied);

        // Release 0.4 leaves the directory like this.
        Files.delete(applied);
        Files.delete(node.directory().resolve("db.applied.synced"));
        node.start();
        node.awaitJournal("ready to accept");
        assertThat(node.journal()).contains("has not yet caught up with a leader");
        node.awaitSql("SELECT detail FROM ha.health", ".*n0 has not yet caught up with a leader.*");
        var refused = node.attempt("backup", "--local", backup);
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.err()).contains("may lack any number of commits");
        node.kill();

        Files.write(applied, position);
        node.start();
        node.awaitJournal("ready to accept");
        assertThat(node.attempt("backup", backup).err()).contains("--local");
        node.run("backup", "--local", backup);
        node.awaitNumbers("1");
        assertRestores(backup, "1");
    }

    /// Leaves the third node stopped, and the only one with the number 2.
    private void putTwoVolumesBack() throws IOException {
        var majority = List.copyOf(nodes.subList(0, 2));
        var third = nodes.getLast();
        for (var node : majority) {
            var copy = List.of("cp", "-a", node.directory().toString(), node.directory() + ".old");
            assertThat(ExternalCommand.run(copy, PATIENCE).exit()).isZero();
        }
        third.write(2);
        third.awaitNumbers("1,2");
        killAll();
        for (var node : majority) {
            node.loseDisk();
            Files.move(Path.of(node.directory() + ".old"), node.directory());
            node.start();
        }
        nodes.getFirst().write(3);
    }

    @Test
    void whenTwoVolumesArePutBack_theThirdMemberKeepsTheLostCommits() throws IOException {
        found(3);
        putTwoVolumesBack();
        var first = nodes.getFirst();
        var third = nodes.getLast();
        third.start();

        first.awaitSql("SELECT member FROM ha.events WHERE event = 'diverged'", "n2");
        first.awaitSql(
                "SELECT detail FROM ha.health", ".*n2 has commits that the majority has lost.*");
        assertThat(third.sql("SELECT count(*) FROM t")).startsWith("57P03");
        assertCopyHasTheLostCommit();
    }

    @Test
    void aMemberKeepsTheLostCommits_alsoIfTheOthersHavePurgedTheirLogs() throws IOException {
        found(
                3,
                "log.segment_bytes = 64KiB",
                "log.kept_entries = 10",
                "log.checkpoint_bytes = 128KiB");
        putTwoVolumesBack();
        var first = nodes.getFirst();
        var third = nodes.getLast();
        first.awaitSql(FILL_LOG, "");
        third.start();

        third.awaitJournal("adopted a checkpoint");
        third.awaitNumbers("1,3");
        first.awaitSql("SELECT member FROM ha.events WHERE event = 'diverged'", "n2");
        assertCopyHasTheLostCommit();
    }

    private void assertCopyHasTheLostCommit() throws IOException {
        assertRestores(
                nodes.getFirst()
                        .sql(
                                "SELECT substring(detail FROM 'kept in (.*),') FROM ha.events WHERE"
                                        + " event = 'diverged'"),
                "1,2");
    }

    @Test
    void whenAllAddressesHaveChanged_theAdviceEndsWithALeaderAndAllData() throws IOException {
        found(2);
        killAll();
        for (var node : nodes) {
            node.move();
            node.start();
        }
        for (var node : nodes) {
            node.awaitJournal("run mainstay recover --config FILE");
            assertThat(node.journal()).doesNotContain("etcdctl");
        }

        killAll();
        // Each of two voters has every commit.
        var first = nodes.getFirst();
        var second = nodes.getLast();
        first.run("recover", "--yes", "--replace");
        first.start();
        first.write(2);
        second.loseDisk();
        second.start(
                "--join", first.grpcAddress(), "--token", first.attempt("token").out().strip());
        second.awaitHealth("critical", 2);
        second.awaitNumbers("1,2");
    }

    @Test
    void whenOneAddressHasChanged_theAdvisedCommandWorks() throws IOException {
        found(3);
        var moved = nodes.getLast();
        moved.kill();
        nodes.getFirst().write(2);
        moved.move();
        moved.start();
        moved.awaitJournal("--endpoints=");

        var advice = Pattern.compile("etcdctl member update.*").matcher(moved.journal());
        assertThat(advice.find()).isTrue();
        var ran =
                ExternalCommand.run(
                        List.of(
                                ("env ETCDCTL_API=3 " + advice.group() + " --command-timeout=1m")
                                        .split(" ", -1)),
                        PATIENCE);
        assertThat(ran.exit()).as("%s", ran).isZero();
        moved.awaitNumbers("1,2");
    }
}
