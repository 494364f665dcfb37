package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.RestoreChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Turns the archive on, and notes restore points and LSNs beside the [GroupWriter]s. At the end
/// [ArchiveTrials] verifies the archive and restores some of those targets. [RestoreChecker]
/// describes the calls.
final class ArchiveWorkload implements Workload {

    static final String NAME = "archive";

    private static final String IN_RECOVERY = "55000";
    private static final double TARGETS_PER_SECOND = 0.5;
    private static final int BASE_BACKUPS_PER_RUN = 5;
    private static final int BACKUP_SECONDS_MIN = 5;
    private static final int BACKUP_SECONDS_MAX = 120;
    private static final Duration RETENTION = Duration.ofMinutes(15);
    // Older targets may be pruned, because a leader's clock jumps ahead by up to five minutes and
    // the restores take time too.
    private static final Duration TARGET_AGE_MAX = Duration.ofMinutes(5);
    // A restore takes seconds, so only a longer run makes more than one of each kind.
    private static final int SECONDS_PER_RESTORE = 100;
    private static final int RESTORES_PER_KIND_MAX = 3;

    private final AtomicLong transactions = new AtomicLong();
    private final AtomicLong names = new AtomicLong();
    private final Queue<Target> points = new ConcurrentLinkedQueue<>();
    private final Queue<Target> lsns = new ConcurrentLinkedQueue<>();

    private record Target(String text, long nanos) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String about() {
        return "the cluster archives: the archive verifies, and restores what the clients saw";
    }

    @Override
    public boolean needsThrowAwayCluster() {
        return true;
    }

    /// Turns the archive on, and waits for its first base backup.
    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        GroupTables.of(site, NAME).create(site);
        var interval =
                Math.clamp(
                        site.length().toSeconds() / BASE_BACKUPS_PER_RUN,
                        BACKUP_SECONDS_MIN,
                        BACKUP_SECONDS_MAX);
        var url = site.archive().orElseThrow().url().replace("'", "''");
        try (var link = SqlLink.toLeader(site, Connection.TRANSACTION_NONE)) {
            var settings =
                    new String[] {
                        "alter system set archive_timeout = 1",
                        "alter system set ha.archive_backup_interval = " + interval,
                        "alter system set ha.archive_retention = " + RETENTION.toSeconds(),
                        "alter system set ha.archive = '%s'".formatted(url)
                    };
            var _ = SqlLink.insist(() -> Optional.of(link.run(c -> SqlText.execute(c, settings))));
        }
        var _ = awaitArchived(site);
    }

    /// Waits until the archive can restore the present, and returns the number of its windows.
    private static long awaitArchived(WorkloadTarget site) throws InterruptedException {
        var tables = GroupTables.of(site, NAME);
        try (var link = SqlLink.toNode(site, 0, "ha.read_mode=strict")) {
            var lsn = SqlLink.insist(() -> Optional.of(link.run(tables::read))).lsn();
            return number(
                    link,
                    "select count(*) from ha.recovery_window having max(newest_lsn - '0/0') >= "
                            + lsn);
        }
    }

    /// Repeats a query until it has a row.
    private static long number(SqlLink link, String query) throws InterruptedException {
        var row = SqlLink.insist(() -> link.run(c -> SqlText.rows(c, query)).stream().findFirst());
        return Objects.requireNonNull(row.getFirst());
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, NAME);
        var tables = GroupTables.of(site, NAME);
        var workers = new ArrayList<>(GroupWriter.ofAllGroups(scope, tables, transactions));
        var leader = SqlLink.toLeader(site, Connection.TRANSACTION_NONE);
        var client = scope.client();
        workers.add(
                new SteppingWorker(TARGETS_PER_SECOND, () -> point(client, leader), leader::close));
        for (var node = 0; node < site.nodes(); node++) {
            var reader = scope.client();
            var link = SqlLink.toNode(site, node, "ha.read_mode=local");
            var look = new Invocation("look", null, WorkloadScope.at(node, "local"));
            workers.add(
                    new SteppingWorker(
                            TARGETS_PER_SECOND,
                            () -> look(reader, look, () -> link.run(tables::read)),
                            link::close));
        }
        return workers;
    }

    private void point(RecordingClient client, SqlLink link) throws InterruptedException {
        var name = "point-" + names.incrementAndGet();
        client.write(
                        new Invocation("point", name, CallMetadata.NOTHING),
                        () -> link.run(c -> createPoint(c, name)),
                        _ -> ReplyEvents.ok(name, 0))
                .ifPresent(_ -> points.add(new Target(name, System.nanoTime())));
    }

    private static boolean createPoint(Connection connection, String name) throws SQLException {
        try {
            return SqlText.execute(
                    connection, "select pg_create_restore_point('%s')".formatted(name));
        } catch (SQLException e) {
            throw IN_RECOVERY.equals(e.getSQLState())
                    ? new SQLException("the node does not lead any more", "25006", e)
                    : e;
        }
    }

    private void look(
            RecordingClient client, Invocation look, RecordingClient.Call<GroupTables.Seen> read)
            throws InterruptedException {
        client.read(look, read, seen -> ReplyEvents.ok(ReplyEvents.tree(lsn(seen), seen.rows()), 0))
                // A lagging node may show a state from before the first base backup.
                .filter(seen -> seen.rows().size() > GroupTables.GROUPS)
                .ifPresent(seen -> lsns.add(new Target(lsn(seen), System.nanoTime())));
    }

    private static String lsn(GroupTables.Seen seen) {
        return "%X/%X".formatted(seen.lsn() >>> 32, seen.lsn() & 0xFFFF_FFFFL);
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, NAME);
        var tables = GroupTables.of(site, NAME);
        GroupWriter.settle(scope, tables, transactions);
        var _ =
                scope.client()
                        .read(
                                new Invocation("window", null, CallMetadata.NOTHING),
                                () -> awaitArchived(site),
                                windows -> ReplyEvents.ok(windows, 0));
        var random = scope.random(-1);
        var trials = new ArchiveTrials(scope, tables);
        var rounds =
                Math.min(RESTORES_PER_KIND_MAX, site.length().toSeconds() / SECONDS_PER_RESTORE);
        for (var round = 0; round <= rounds; round++) {
            any(points, random).ifPresent(name -> trials.addRestore("--target-name", name));
            any(lsns, random).ifPresent(lsn -> trials.addRestore("--target-lsn", lsn));
        }
        if (rounds > 0) {
            trials.addRestoreOfNewest();
        }
        trials.run();
    }

    private static Optional<String> any(Queue<Target> targets, RandomGenerator random) {
        var oldest = System.nanoTime() - TARGET_AGE_MAX.toNanos();
        var kept = targets.stream().filter(target -> target.nanos - oldest > 0).toList();
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of(kept.get(random.nextInt(kept.size())).text);
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new RestoreChecker(), Availability.ofCalls());
    }
}
