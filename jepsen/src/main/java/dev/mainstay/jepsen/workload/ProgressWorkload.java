package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.HealthChecker;
import dev.mainstay.jepsen.checker.ProgressChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that stay on their voters, and measure how long they wait. Each voter has a writer of a
/// row of its own, a writer of the row that all share, and a reader of `ha.health`.
/// [ProgressChecker] and [HealthChecker] describe the calls.
final class ProgressWorkload implements Workload {

    private static final double WRITES_PER_SECOND = 2;
    private static final double POLLS_PER_SECOND = 1;
    private static final double TICKS_PER_SECOND = 10;
    private static final Duration STALL_MIN = Duration.ofSeconds(1);
    private static final int SHARED_ID = -1;

    /// Longer than a client may wait, so that a new connection does not hide a stuck session.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final int rivals;

    /// @param rivals how many further clients on each voter update the shared row, unjudged
    ProgressWorkload(int rivals) {
        this.rivals = rivals;
    }

    @Override
    public boolean runsByDefault() {
        return rivals == 0;
    }

    @Override
    public String name() {
        return rivals == 0 ? "progress" : "progress-crowded";
    }

    @Override
    public String about() {
        return rivals > 0
                ? "(on request) progress, with a queue at the shared row"
                : "a healthy majority commits within 8 s, and names a lasting fault within 15 s";
    }

    @Override
    public boolean judgesTime() {
        return true;
    }

    private String table(WorkloadTarget site) {
        return SqlText.name(site, name().replace('-', '_'));
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, n bigserial)".formatted(table),
                "insert into %s (id) select generate_series(%d, %d)"
                        .formatted(table, SHARED_ID, site.voters() - 1));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var workers = new ArrayList<>(List.of(stallDetector(scope)));
        for (var node = 0; node < site.voters(); node++) {
            // The default draws from the sequence, which is one more way to wait for the leader.
            workers.add(writer(scope, node, ProgressChecker.OWN_ROW, "default", node));
            workers.add(writer(scope, node, ProgressChecker.SHARED_ROW, "n + 1", SHARED_ID));
            workers.add(healthReader(scope, node));
            for (var rival = 0; rival < rivals; rival++) {
                workers.add(writer(scope, node, "rival", "n + 1", SHARED_ID));
            }
        }
        return workers;
    }

    private Worker writer(WorkloadScope scope, int node, String function, String value, int id) {
        var client = scope.client();
        var link =
                SqlLink.routed(scope.site(), node, Connection.TRANSACTION_READ_COMMITTED)
                        .waiting(TIMEOUT);
        var update = "update %s set n = %s where id = ?".formatted(table(scope.site()), value);
        var call = new Invocation(function, null, WorkloadScope.at(node, ""));
        SteppingWorker.Step write =
                () -> {
                    var _ =
                            client.write(
                                    call,
                                    () -> link.run(c -> SqlText.change(c, update, id)),
                                    _ -> ReplyEvents.ok(null, 0));
                };
        return new SteppingWorker(WRITES_PER_SECOND, write, link::close);
    }

    private static Worker healthReader(WorkloadScope scope, int node) {
        var client = scope.client();
        var link = SqlLink.toNode(scope.site(), node).waiting(TIMEOUT);
        var call = new Invocation(HealthChecker.HEALTH, null, WorkloadScope.at(node, "auto"));
        SteppingWorker.Step read =
                () -> {
                    var _ =
                            client.read(
                                    call,
                                    () -> link.run(ProgressWorkload::health),
                                    value -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(POLLS_PER_SECOND, read, link::close);
    }

    private static Object health(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("select status, detail from ha.health")) {
            row.next();
            return ReplyEvents.tree(row.getString(1), row.getString(2));
        }
    }

    /// Returns a worker that records when the suite or its whole machine has stood still.
    private static Worker stallDetector(WorkloadScope scope) {
        var client = scope.client();
        var recorder = scope.site().recorder();
        var lastTick = new AtomicLong(recorder.nanos());
        return new SteppingWorker(
                TICKS_PER_SECOND,
                () -> {
                    long now = recorder.nanos();
                    long since = lastTick.getAndSet(now);
                    if (now - since >= STALL_MIN.toNanos()) {
                        client.saw(
                                new Invocation(
                                        ProgressChecker.STALL,
                                        List.of(since),
                                        CallMetadata.NOTHING),
                                0);
                    }
                });
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        SqlText.atLeader(site, "drop table if exists " + table(site));
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new ProgressChecker(), new HealthChecker());
    }
}
