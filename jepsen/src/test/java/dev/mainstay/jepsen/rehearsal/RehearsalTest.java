package dev.mainstay.jepsen.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.arena.CleanupProcess;
import dev.mainstay.jepsen.cluster.arena.RunResources;
import dev.mainstay.support.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sets up and removes what a [Rehearsal] runs on. `jepsen/rehearsal` makes the packages, and
/// passes them and its options as properties. It reads from the file `verdict` whether the waits
/// were judged.
@Tag("blackbox")
@Tag("long")
@Tag("rehearsal")
class RehearsalTest {

    @Test
    @Timeout(value = 25, unit = TimeUnit.HOURS)
    void anApplicationInProduction_losesNothingAndAllCopiesAreEqual() throws Exception {
        var capacity = Capacity.measure();
        System.out.println(capacity.describe());
        var plan =
                new Rehearsal.Plan(
                        Long.getLong("rehearsal.seed", 1),
                        Integer.getInteger("rehearsal.minutes", 10),
                        Integer.getInteger("rehearsal.rate", 20),
                        capacity,
                        System.getProperty("rehearsal.incident", "all"),
                        path("rehearsal.package"),
                        path("rehearsal.folder"));
        Directories.delete(plan.folder());
        Files.createDirectories(plan.folder());
        var watchdog = CleanupProcess.start();
        try (var resources = RunResources.of("rehearsal-" + ProcessHandle.current().pid());
                var s3 = new S3Server(plan.folder());
                var subscriber = new Subscriber();
                var sites = new Sites(plan.folder(), path("rehearsal.released"), s3, resources)) {
            resources.note(new NodeProcess(s3.pid()));
            var timeline = Rehearsal.run(plan, sites, subscriber);
            var result = timeline.result();
            assertThat(result)
                    .as("%s", timeline.verdicts().stream().filter(v -> !v.holds()).toList())
                    .isNotEqualTo(Capacity.Verdict.FAIL);
            Files.writeString(
                    plan.folder().resolve("verdict"),
                    result.exitCode() + " " + result.text() + "\n");
            // The data of a failed run stay, for the search of the cause.
            resources.note(RunResources.Kind.DIRECTORY, plan.folder().resolve("s3").toString());
            resources.note(RunResources.Kind.DIRECTORY, sites.spare().data().toString());
            for (var host : sites.all()) {
                resources.note(RunResources.Kind.DIRECTORY, host.data().toString());
            }
        } finally {
            watchdog.dismiss();
        }
    }

    private static Path path(String property) {
        return Path.of(
                Objects.requireNonNull(System.getProperty(property), "run jepsen/rehearsal"));
    }
}
