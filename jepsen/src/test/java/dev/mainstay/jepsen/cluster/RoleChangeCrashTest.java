package dev.mainstay.jepsen.cluster;

import static dev.mainstay.jepsen.cluster.ServerProcess.setting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.CrashPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Ends the nodes of two sites at each [CrashPoint] of their promotion and their demotion.
@Tag("blackbox")
@Tag("long")
@Tag("sites")
@Tag("release")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RoleChangeCrashTest {

    @TempDir private Path folder;

    private final List<ServerProcess> all = new ArrayList<>();

    @AfterEach
    void stop() {
        all.forEach(ServerProcess::kill);
    }

    @Test
    void aSwitchover_losesNothing_whenBothSitesCrashAfterEachStep() throws Exception {
        var east = startSite("east", "");
        east.write(1);
        var west = startSite("west", setting("cluster.standby_of", List.of(east)));
        west.awaitNumbers("1");

        switchOver(
                east,
                west,
                List.of(
                        CrashPoint.ROLE_STATE_SAVED,
                        CrashPoint.ROLE_RECORDED,
                        CrashPoint.ROLE_LOG_ERASED,
                        CrashPoint.ROLE_REASSIGNED,
                        CrashPoint.CHECKPOINT_SWITCHED,
                        CrashPoint.ROLE_STATE_ADOPTED,
                        CrashPoint.ROLE_APPLIED));
        west.write(2);
        east.awaitNumbers("1,2");

        // This crash loses the saved state, so each node goes on from its flushed old one.
        switchOver(west, east, List.of(CrashPoint.CHECKPOINT_MOVED));
        east.write(3);
        all.forEach(node -> node.awaitNumbers("1,2,3"));
    }

    private ServerProcess startSite(String name, String line) throws IOException {
        var site = ServerProcess.create(folder.resolve(name), 1);
        all.addAll(site);
        var node = site.getFirst();
        node.configure(setting("cluster.peers", site), line);
        node.start();
        return node;
    }

    /// @param points in the order in which a node reaches them
    private static void switchOver(ServerProcess from, ServerProcess to, List<CrashPoint> points)
            throws Exception {
        to.awaitHealth("standby", 1);
        for (var point : points) {
            from.arm(point);
            to.arm(point);
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            // The command may lose its node. The switch must complete without it.
            var _ = threads.submit(() -> to.attempt("site", "switchover"));
            restartAfterEach(to, points);
            // The old primary changes its role only when its successor answers.
            restartAfterEach(from, points);
        }
        from.awaitHealth("standby", 1);
        assertThat(from.sql("INSERT INTO t VALUES (0)")).startsWith("25006");
    }

    private static void restartAfterEach(ServerProcess node, List<CrashPoint> points)
            throws IOException {
        for (var point : points) {
            node.awaitExit("crash point " + point.label());
            node.start();
        }
    }
}
