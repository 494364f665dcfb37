package dev.mainstay.simulator.cluster;

import static dev.mainstay.simulator.cluster.SimulatedCluster.await;

import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.simulator.machine.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// A primary and a standby cluster with one archive change roles twice, beside faults, by the
/// commands of the manual. The operator repeats a command that fails.
///
/// A planned switch must lose no commit. After a takeover the old primary must stop writing,
/// although it reaches only the archive. In the end all nodes, and a restore, must have the same
/// rows.
public final class TwoSites implements Scenario {

    public static final String NAME = "sites";

    /// Three hosts for each site, and one for the restore.
    public static final int HOSTS = 7;

    /// The leader reads the archive's claims every two seconds, by a clock that may be slow.
    private static final Duration FENCED_WITHIN = Duration.ofSeconds(5);

    private final SimulatedCluster both;
    private final SimulatedNode spare;
    private final List<PlannedFault> faults;
    private final Path archive;
    private SimulatedCluster primary;
    private SimulatedCluster standby;

    public TwoSites(SimulatedCluster hosts, List<PlannedFault> faults, Path archive) {
        this.faults = faults;
        this.archive = archive;
        both = hosts.part(0, 6);
        primary = hosts.part(0, 3);
        standby = hosts.part(3, 6);
        spare = hosts.nodes().get(6);
    }

    @Override
    public List<SimulatedNode> nodes() {
        return both.nodes();
    }

    @Override
    public void run(Recorder recorder)
            throws BadConfig, IOException, InterruptedException, ExecutionException {
        var rows = new SiteRows(recorder);
        start(rows);
        nodes().forEach(rows::startWriter);
        int half = faults.size() / 2;
        for (var beside : List.of(faults.subList(0, half), faults.subList(half, faults.size()))) {
            var replicated = rows.committed();
            await(
                    "all nodes follow the primary",
                    () ->
                            nodes().stream()
                                    .allMatch(node -> SiteRows.read(node).containsAll(replicated)));
            var injection =
                    new FutureTask<>(() -> {
                        Injection.runAll(both, beside, recorder, () -> {});
                        return beside;
                    });
            Thread.ofPlatform().start(injection);
            Thread.sleep(ThreadLocalRandom.current().nextInt(2_000));
            if (ThreadLocalRandom.current().nextBoolean()) {
                insist(standby, "switchover");
                injection.get();
            } else {
                takeOver(injection, rows);
                rows.allowLoss(primary, replicated);
            }
            var old = primary;
            primary = standby;
            standby = old;
            followUnlessStandby();
            checkRows(rows);
        }
        rows.stopWriters();
        checkCopies(checkRows(rows));
    }

    private void start(SiteRows rows) throws BadConfig, IOException, InterruptedException {
        primary.found();
        primary.execute(
                SiteRows.TABLE,
                "alter system set archive_timeout = 1",
                "alter system set ha.archive = 'file://%s'"
                        .formatted(Files.createDirectories(archive)));
        checkRows(rows);
        awaitArchived();
        var first = standby.nodes().getFirst();
        for (var node : standby.nodes()) {
            if (node.equals(first)) {
                node.start("--standby-of", primary.leader().endpoint());
            } else {
                node.start("--standby-of", primary.leader().endpoint(), "--join", first.endpoint());
            }
            await(node + " has a copy", () -> !SiteRows.read(node).isEmpty());
        }
    }

    private void takeOver(Future<?> injection, SiteRows rows)
            throws InterruptedException, ExecutionException {
        Trace.current().add("cuts the sites apart");
        var heal =
                both.network()
                        .impair(
                                packet ->
                                        both.has(packet.from())
                                                && both.has(packet.to())
                                                && primary.has(packet.from())
                                                        != primary.has(packet.to()),
                                Network.Fate.DROPPED,
                                Duration.ZERO);
        insist(standby, "promote", "--force");
        injection.get();
        Thread.sleep(FENCED_WITHIN);
        if (primary.nodes().stream().anyMatch(rows::tryInsert)) {
            Trace.current().fail("two primaries", "the old primary commits after the takeover");
        }
        heal.run();
    }

    /// An old primary that was down or cut off stays fenced until it is told to follow.
    private void followUnlessStandby() throws InterruptedException {
        if (!standby.nodes().stream()
                .allMatch(node ->
                        NodeSql.localValue(node.endpoint(), "select status from ha.health")
                                .equals(Optional.of("standby")))) {
            insist(standby, "follow", primary.leader().endpoint());
        }
    }

    /// Runs `mainstay site` on one node of a site after the other, until it succeeds.
    private static void insist(SimulatedCluster site, String... words) throws InterruptedException {
        for (int attempt = 0; attempt < 20; attempt++) {
            var node = site.nodes().get(attempt % site.nodes().size());
            if (node.process().isAlive() && node.run("site", words) == 0) {
                return;
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
        Trace.current().fail("no progress", "mainstay site %s keeps failing".formatted(words[0]));
    }

    /// Returns the primary's rows, which must be right.
    private Set<Long> checkRows(SiteRows rows) throws InterruptedException {
        var committed = rows.committed();
        var node = primary.nodes().getFirst();
        await("the primary takes writes", () -> rows.tryInsert(node));
        var found = SiteRows.read(node);
        rows.check(committed, found);
        return found;
    }

    private void awaitArchived() throws InterruptedException {
        var endpoint = primary.leader().endpoint();
        var lsn = NodeSql.value(endpoint, "select pg_current_wal_lsn()").orElseThrow();
        await(
                "the archive reaches " + lsn,
                () ->
                        NodeSql.value(
                                        endpoint,
                                        "select 1 from ha.recovery_window where newest_lsn >= '%s'"
                                                .formatted(lsn))
                                .isPresent());
    }

    private void checkCopies(Set<Long> expected) throws InterruptedException {
        awaitArchived();
        if (spare.run("restore", "--copy", "--archive", "file://" + archive) != 0) {
            Trace.current().fail("restore", "the restore has failed");
        }
        spare.start();
        for (var node : Stream.concat(nodes().stream(), Stream.of(spare)).toList()) {
            await(node + " has the primary's rows", () -> SiteRows.read(node).equals(expected));
        }
        primary.awaitServing();
        primary.compareDigests();
    }
}
