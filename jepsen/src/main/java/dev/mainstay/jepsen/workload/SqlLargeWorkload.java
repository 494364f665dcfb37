package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.LargeTransactionChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Updates all rows of an indexed table in transactions that commit as intents, beside updates of
/// single rows and readers on every node. [LargeTransactionChecker] describes the calls.
final class SqlLargeWorkload implements Workload {

    /// With its index entries an update writes three keys a row, which takes two parts.
    private static final int ROWS = 2_000;

    private static final double REWRITES_PER_SECOND = 0.5;
    private static final double TOUCHES_PER_SECOND = 2;
    private static final double LOOKS_PER_SECOND = 1;

    private final boolean isTidy;

    SqlLargeWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlLargeWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-large";
    }

    @Override
    public String about() {
        return "(heavy) updates of a whole table over SQL: every node shows each whole or not at"
                + " all";
    }

    @Override
    public boolean isHeavy() {
        return true;
    }

    @Override
    public Workload harmless() {
        return new SqlLargeWorkload(true);
    }

    private static String table(WorkloadTarget site) {
        return SqlText.name(site, "large");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, generation int, touches int)"
                        .formatted(table),
                "create index on %s (generation)".formatted(table),
                "insert into %s select i, 0, 0 from generate_series(1, %d) i"
                        .formatted(table, ROWS));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var rewrite = "update %s set generation = generation + 1".formatted(table(site));
        var touch = "update %s set touches = touches + 1 where id = %%d".formatted(table(site));
        var random = scope.random(0);
        List<Worker> workers = new ArrayList<>();
        for (var who = 0; who < 2; who++) {
            var link = SqlLink.ofWriter(site, who, Connection.TRANSACTION_READ_COMMITTED);
            var client = scope.client();
            workers.add(
                    new SteppingWorker(
                            REWRITES_PER_SECOND,
                            () -> write(client, link, "rewrite", rewrite),
                            link::close));
        }
        var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED);
        var toucher = scope.client();
        workers.add(
                new SteppingWorker(
                        TOUCHES_PER_SECOND,
                        () ->
                                write(
                                        toucher,
                                        leader,
                                        "touch",
                                        touch.formatted(1 + random.nextInt(ROWS))),
                        leader::close));
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(reader(scope, node, node % 2 == 0 ? "strict" : "local"));
        }
        return workers;
    }

    private static void write(RecordingClient client, SqlLink link, String function, String update)
            throws InterruptedException {
        var _ =
                client.write(
                        new Invocation(function, null, CallMetadata.NOTHING),
                        () -> link.run(c -> SqlText.change(c, update)),
                        rows -> ReplyEvents.ok((long) rows, 0));
    }

    private static Worker reader(WorkloadScope scope, int node, String mode) {
        var client = scope.client();
        var link = SqlLink.toNode(scope.site(), node, "ha.read_mode=" + mode);
        return new SteppingWorker(
                LOOKS_PER_SECOND,
                () -> {
                    var _ = look(scope.site(), client, link, WorkloadScope.at(node, mode));
                },
                link::close);
    }

    private static Optional<Object> look(
            WorkloadTarget site, RecordingClient client, SqlLink link, CallMetadata where)
            throws InterruptedException {
        var select =
                """
                select rows, low, high, (select count(*) from %1$s where generation = high), touches
                from (select count(*) as rows, min(generation) as low, max(generation) as high,
                    sum(touches) as touches from %1$s) as summary
                """
                        .formatted(table(site));
        return client.read(
                new Invocation("look", null, where),
                () -> link.run(c -> SqlText.rows(c, select).getFirst()),
                seen -> ReplyEvents.ok(seen, 0));
    }

    /// Reads the table strictly on every node.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var client = new WorkloadScope(site, name()).client();
        for (var node = 0; node < site.nodes(); node++) {
            var where = WorkloadScope.at(node, "strict");
            try (var link = SqlLink.toNode(site, node, "ha.read_mode=strict")) {
                var _ = SqlLink.insist(() -> look(site, client, link, where));
            }
        }
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new LargeTransactionChecker(ROWS), Availability.ofCalls());
    }
}
