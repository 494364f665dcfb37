package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.IndexChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Builds, rebuilds and drops indexes with CONCURRENTLY while clients write the table, and compares
/// what the indexes find with the table on every node. [IndexChecker] describes the calls.
final class SqlIndexWorkload implements Workload {

    private static final int ROWS = 200;
    private static final double WRITES_PER_SECOND = 10;
    private static final double BUILDS_PER_SECOND = 1;
    private static final double COMPARISONS_PER_SECOND = 1;

    /// The builder's cycle, over the table `%1$s`. Each step can follow a failure of any other.
    private static final List<String> BUILDS =
            List.of(
                    "create index concurrently if not exists %1$s_v on %1$s (v)",
                    "drop index concurrently if exists %1$s_u",
                    "create unique index concurrently if not exists %1$s_u on %1$s (u) where v < 7",
                    "reindex table concurrently %1$s",
                    "drop index concurrently if exists %1$s_v");

    /// The changes of the row `%2$d`. Since `u` contains the id, no change meets a duplicate.
    private static final List<String> WRITES =
            List.of(
                    "delete from %1$s where id = %2$d",
                    "insert into %1$s values (%2$d, %3$d, %2$d) on conflict (id) do nothing",
                    "update %1$s set v = %3$d where id = %2$d",
                    "update %1$s set u = id + 1000 * %3$d where id = %2$d");

    /// Counts the rows that only one of an index scan and a table scan finds.
    private static final String DIFFERENCES =
            """
            with indexed as (select * from %1$s where %2$s),
                scanned as (select * from %1$s where coalesce(%2$s, false))
            select count(*) from ((table indexed except all table scanned)
                union all (table scanned except all table indexed)) differences
            """;

    private final boolean isTidy;

    SqlIndexWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlIndexWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-indexes";
    }

    @Override
    public String about() {
        return "indexes built with CONCURRENTLY beside writers: a valid index finds exactly the"
                + " rows of its table";
    }

    @Override
    public Workload harmless() {
        return new SqlIndexWorkload(true);
    }

    private static String table(WorkloadTarget site) {
        return SqlText.name(site, "indexed");
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (id int primary key, v int, u int)".formatted(table),
                "insert into %s select i, i %% 10, i from generate_series(0, %d) i"
                        .formatted(table, ROWS - 1));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(writer(scope, node));
            var client = scope.client();
            var link = inspectorLink(site, node);
            var at = node;
            workers.add(
                    new SteppingWorker(
                            COMPARISONS_PER_SECOND,
                            () -> {
                                var _ = compare(site, client, link, at);
                            },
                            link::close));
        }
        workers.add(builder(scope));
        return workers;
    }

    private static Worker writer(WorkloadScope scope, int who) {
        var client = scope.client();
        var random = scope.random(who);
        var link = SqlLink.ofWriter(scope.site(), who, Connection.TRANSACTION_READ_COMMITTED);
        return new SteppingWorker(
                WRITES_PER_SECOND,
                () ->
                        change(
                                client,
                                link,
                                WRITES.get(random.nextInt(WRITES.size()))
                                        .formatted(
                                                table(scope.site()),
                                                random.nextInt(ROWS),
                                                random.nextInt(10))),
                link::close);
    }

    /// Creates the worker that runs the DDL. It stays on one node, whatever that node's role.
    private static Worker builder(WorkloadScope scope) {
        var client = scope.client();
        var link = SqlLink.toNode(scope.site(), scope.site().nodes() - 1, "ha.route=leader");
        var steps = new AtomicLong();
        return new SteppingWorker(
                BUILDS_PER_SECOND,
                () ->
                        change(
                                client,
                                link,
                                BUILDS.get((int) (steps.getAndIncrement() % BUILDS.size()))
                                        .formatted(table(scope.site()))),
                link::close);
    }

    private static void change(RecordingClient client, SqlLink link, String statement)
            throws InterruptedException {
        var _ =
                client.write(
                        new Invocation("change", statement, CallMetadata.NOTHING),
                        () -> link.run(c -> SqlText.execute(c, statement)),
                        _ -> ReplyEvents.ok(statement, 0));
    }

    private static SqlLink inspectorLink(WorkloadTarget site, int node) {
        return SqlLink.toNode(site, node, "enable_seqscan=off");
    }

    private static Optional<?> compare(
            WorkloadTarget site, RecordingClient client, SqlLink link, int node)
            throws InterruptedException {
        var query =
                "select (%s), (%s)"
                        .formatted(
                                DIFFERENCES.formatted(table(site), "v >= 0"),
                                DIFFERENCES.formatted(table(site), "u >= 0 and v < 7"));
        return client.read(
                new Invocation("compare", null, WorkloadScope.at(node, "local")),
                () -> link.run(c -> SqlText.rows(c, query).getFirst()),
                seen -> ReplyEvents.ok(seen, 0));
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var client = new WorkloadScope(site, name()).client();
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            try (var link = inspectorLink(site, node)) {
                var _ = SqlLink.insist(() -> compare(site, client, link, at).map(_ -> true));
            }
        }
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new IndexChecker(), Availability.ofCalls());
    }
}
