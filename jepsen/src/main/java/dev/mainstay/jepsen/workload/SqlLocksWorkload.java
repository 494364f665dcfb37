package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.GuardChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Transactions at READ COMMITTED that only a lock keeps correct, since their commits validate
/// nothing that would show a broken one. They sometimes pause for seconds, so that faults meet open
/// transactions. [GuardChecker] describes the calls.
final class SqlLocksWorkload implements Workload {

    private static final double STEPS_PER_SECOND = 2;
    private static final double LEADER_STEPS_PER_SECOND = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Override
    public String name() {
        return "sql-locks";
    }

    @Override
    public String about() {
        return "(on request) FOR UPDATE, LOCK TABLE and ALTER TABLE keep other writers out";
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var counter = SqlText.name(site, "guarded");
        finish(site);
        SqlText.define(
                site,
                counter,
                "create table if not exists %s (id int primary key, n bigint, before bigint)"
                        .formatted(counter),
                "insert into %s values (0, 0), (1, 0), (2, 0) on conflict do nothing"
                        .formatted(counter),
                "create table if not exists %s (n int)".formatted(SqlText.name(site, "locked")));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var marks = new AtomicLong();
        var workers =
                new ArrayList<>(
                        List.of(
                                peeker(scope),
                                marker(scope, toLeader(site), LEADER_STEPS_PER_SECOND, marks)));
        for (var node = 0; node < site.nodes(); node++) {
            workers.addAll(
                    List.of(
                            worker(scope, 2 * node),
                            worker(scope, 2 * node + 1),
                            marker(scope, routed(site, node), STEPS_PER_SECOND, marks)));
        }
        return workers;
    }

    /// The session reads locally, so it goes on for a while on a leader that is cut off.
    private static SqlLink toLeader(WorkloadTarget site) {
        return SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED, "ha.read_mode=local")
                .waiting(TIMEOUT);
    }

    private static SqlLink routed(WorkloadTarget site, int node) {
        return SqlLink.routed(site, node, Connection.TRANSACTION_READ_COMMITTED).waiting(TIMEOUT);
    }

    private static int mark(Connection c, WorkloadTarget site, long number) throws SQLException {
        return SqlText.change(
                c,
                "update %s set before = n, n = ? where id = 2"
                        .formatted(SqlText.name(site, "guarded")),
                number);
    }

    private static Worker marker(WorkloadScope scope, SqlLink link, double rate, AtomicLong marks) {
        var client = scope.client();
        SteppingWorker.Step step =
                () -> {
                    long number = marks.incrementAndGet();
                    var call = new Invocation("mark", List.of(number), CallMetadata.NOTHING);
                    var _ =
                            client.write(
                                    call,
                                    () -> link.run(c -> mark(c, scope.site(), number)),
                                    _ -> ReplyEvents.ok(call.value(), 0));
                };
        return new SteppingWorker(rate, step, link::close);
    }

    /// On the leader, this session gets the marked row before the last mark's commit is decided.
    private static Worker peeker(WorkloadScope scope) {
        var site = scope.site();
        var client = scope.client();
        var link = toLeader(site);
        SqlLink.Work<Long> peek =
                c -> {
                    var _ = mark(c, site, 0);
                    long seen =
                            number(
                                    c,
                                    "select before from %s where id = 2"
                                            .formatted(SqlText.name(site, "guarded")));
                    c.rollback();
                    return seen;
                };
        SteppingWorker.Step step =
                () -> {
                    var _ =
                            client.read(
                                    new Invocation(
                                            "peek", null, CallMetadata.NOTHING.withMode("local")),
                                    () -> link.run(peek),
                                    seen -> ReplyEvents.ok(List.of(seen), 0));
                };
        return new SteppingWorker(LEADER_STEPS_PER_SECOND, step, link::close);
    }

    private static Worker worker(WorkloadScope scope, int who) {
        var site = scope.site();
        var client = scope.client();
        var random = scope.random(who);
        var link = routed(site, who / 2);
        var locked = SqlText.name(site, "locked");
        SteppingWorker.Step step =
                () -> {
                    boolean isReader = random.nextInt(who % 2 == 0 ? 2 : 4) == 0;
                    var function =
                            who % 2 == 0
                                    ? (isReader ? "reread" : "increment")
                                    : (isReader ? "count" : "insert");
                    SqlLink.Work<Object> work =
                            switch (function) {
                                case "increment" ->
                                        c ->
                                                List.of(
                                                        increment(
                                                                c,
                                                                SqlText.name(site, "guarded"),
                                                                random));
                                case "reread" ->
                                        c -> reread(c, SqlText.name(site, "guarded"), random);
                                case "count" -> c -> countTwice(c, locked, random);
                                default -> c -> insert(c, locked, random);
                            };
                    var _ =
                            client.write(
                                    new Invocation(function, null, WorkloadScope.at(who / 2, "")),
                                    () -> link.run(work),
                                    value -> ReplyEvents.ok(value, 0));
                };
        return new SteppingWorker(STEPS_PER_SECOND, step, link::close);
    }

    private static long increment(Connection c, String table, RandomGenerator random)
            throws SQLException {
        SqlText.execute(c, "select from %s where id = 0 for update".formatted(table));
        long next = number(c, "select n + 1 from %s where id = 1".formatted(table));
        pause(random);
        var _ = SqlText.change(c, "update %s set n = ? where id = 1".formatted(table), next);
        return next;
    }

    private static List<Long> reread(Connection c, String table, RandomGenerator random)
            throws SQLException {
        SqlText.execute(c, "select from %s where id = 0 for update".formatted(table));
        return readTwice(c, "select n from %s where id = 1".formatted(table), random);
    }

    private static List<Long> countTwice(Connection c, String table, RandomGenerator random)
            throws SQLException {
        SqlText.execute(
                c,
                random.nextInt(3) == 0
                        ? "alter table %s alter n set default %d"
                                .formatted(table, random.nextInt(100))
                        : "lock %s in share mode".formatted(table));
        return readTwice(c, "select count(*) from " + table, random);
    }

    private static List<Long> readTwice(Connection c, String query, RandomGenerator random)
            throws SQLException {
        long first = number(c, query);
        pause(random);
        long second = number(c, query);
        if (first != second) {
            // The client has seen a wrong answer, which a failed commit must not hide.
            c.rollback();
        }
        return List.of(first, second);
    }

    private static long insert(Connection c, String table, RandomGenerator random)
            throws SQLException {
        int rows = SqlText.change(c, "insert into %s default values".formatted(table));
        pause(random);
        return rows;
    }

    private static long number(Connection c, String query) throws SQLException {
        return Objects.requireNonNull(SqlText.rows(c, query).getFirst().getFirst());
    }

    private static void pause(RandomGenerator random) {
        try {
            Thread.sleep(random.nextInt(random.nextInt(12) == 0 ? 4_000 : 200));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        SqlText.atLeader(
                site,
                "drop table if exists %s, %s"
                        .formatted(SqlText.name(site, "guarded"), SqlText.name(site, "locked")));
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new GuardChecker(), Availability.ofCalls());
    }
}
