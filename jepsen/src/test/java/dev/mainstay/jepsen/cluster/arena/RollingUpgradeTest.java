package dev.mainstay.jepsen.cluster.arena;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.compat.Queries;
import dev.mainstay.jepsen.mutant.Edit;
import dev.mainstay.jepsen.mutant.Mutants;
import dev.mainstay.jepsen.mutant.PlantedBug;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades three nodes one by one to the next format, while a client writes.
///
/// The "new build" is this build, patched to announce one more format. The test covers the gate and
/// the switch of the format; `bench/rolling` covers the code of the last release.
@Tag("blackbox")
@Tag("long")
@Tag("release")
class RollingUpgradeTest {

    private static final Path HOME = Path.of(System.getProperty("mainstay.home", ""));
    private static final String NEWEST = "Feature.NEWEST_FORMAT";
    private static final String FORMATS =
            "select newest_format, cluster_format from ha.upgrade_status order by 1";

    private final List<Integer> ports = new ArrayList<>();
    private final AtomicInteger acknowledged = new AtomicInteger();

    /// The test's thread writes it.
    private volatile boolean isOver;

    @Test
    void theFormatSwitches_afterTheLastNode_andNoWriteIsLost(@TempDir Path folder)
            throws Exception {
        var patch = folder.resolve("installed");
        compileNewBuild(folder.resolve("new-build"));
        var plan = LocalArena.builder().setting("ha.election_timeout", "2s");
        try (var arena = plan.classPathPrefix(patch).start()) {
            for (int node = 0; node < arena.size(); node++) {
                ports.add(Integer.valueOf(arena.sqlEndpoint(node).replaceFirst(".*:", "")));
            }
            Queries.eventually(() -> runOnLeader("create table if not exists t (id int unique)"));
            var format = "select max(newest_format) from ha.upgrade_status";
            int old = Integer.parseInt(Queries.rows(ports.getFirst(), format).getFirst());
            awaitFormats(old + "|" + old, old + "|" + old, old + "|" + old);
            // The running nodes have loaded their classes. A restarted node finds the patched ones.
            Files.move(folder.resolve("new-build"), patch);

            var writer = Thread.ofPlatform().start(this::write);
            try {
                var waiting = (old + 1) + "|" + old;
                upgrade(arena, 0);
                awaitFormats(old + "|" + old, old + "|" + old, waiting);
                upgrade(arena, 1);
                awaitFormats(old + "|" + old, waiting, waiting);
                upgrade(arena, 2);
                var done = (old + 1) + "|" + (old + 1);
                awaitFormats(done, done, done);
                awaitWrites();
            } finally {
                isOver = true;
                writer.join();
            }
            assertAllThere();
        }
    }

    /// Compiles every class of the server that uses the constant, since javac has inlined it.
    private static void compileNewBuild(Path into) throws Exception {
        var edits = new ArrayList<Edit>();
        try (var files = Files.walk(HOME.resolve("server"))) {
            for (var file :
                    files.filter(one -> one.toString().matches(".*/src/main/java/.*[.]java"))
                            .toList()) {
                var text = Files.readString(file);
                if (text.contains(NEWEST)) {
                    var patched = text.replace(NEWEST, "(" + NEWEST + " + 1)");
                    edits.add(new Edit(HOME.relativize(file).toString(), text, patched));
                }
            }
        }
        List<String> none = List.of();
        var patch = new PlantedBug("new-build", "", none, none, none, 0, Map.of(), edits);
        Mutants.ofCheckout().compile(patch, into);
    }

    private void upgrade(LocalArena arena, int node) throws Exception {
        arena.stop(node);
        awaitWrites();
        arena.start(node);
        assertThat(arena.awaitServing(Duration.ofMinutes(1))).isEmpty();
    }

    private void awaitFormats(String... rows) {
        for (int port : ports) {
            Queries.eventually(() -> assertThat(Queries.rows(port, FORMATS)).containsExactly(rows));
        }
    }

    private void awaitWrites() {
        int wanted = acknowledged.get() + 10;
        Queries.eventually(() -> assertThat(acknowledged).hasValueGreaterThanOrEqualTo(wanted));
    }

    /// Inserts 1, 2, 3, and so on. Repeats each insert until it is acknowledged.
    private void write() {
        while (!isOver) {
            var row = "(" + (acknowledged.get() + 1) + ")";
            Queries.eventually(
                    () -> runOnLeader("insert into t values " + row + " on conflict do nothing"));
            acknowledged.incrementAndGet();
        }
    }

    private void runOnLeader(String statement) throws SQLException {
        var refusals = new SQLException("no node took: " + statement);
        for (int port : ports) {
            try {
                Queries.rows(port, statement);
                return;
            } catch (SQLException e) {
                refusals.addSuppressed(e);
            }
        }
        throw refusals;
    }

    private void assertAllThere() {
        var expected = acknowledged + "|" + acknowledged;
        for (int port : ports) {
            Queries.eventually(() ->
                    assertThat(Queries.rows(port, "select count(*), max(id) from t"))
                            .containsExactly(expected));
        }
    }
}
