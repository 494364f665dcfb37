package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.LargeTransactionChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Changes all rows of an indexed table, by an update that commits as intents or by a rewrite that
/// is ingested, beside updates of single rows and readers on every node. [LargeTransactionChecker]
/// describes the calls.
final class SqlLargeWorkload implements Workload {

    private static final double REWRITES_PER_SECOND = 0.5;
    private static final double TOUCHES_PER_SECOND = 2;
    private static final double LOOKS_PER_SECOND = 1;

    /// A call may queue behind both rewriters. If its client gave up, its statement would still
    /// run, and such statements would pile up.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Kind kind;
    private final boolean isTidy;

    /// The ways to add one to the generation of all rows.
    enum Kind {
        /// With its index entries an update writes three keys a row, which takes two parts.
        LARGE(2_000, "updates", "update %s set generation = generation + 1"),

        /// The table and its index are each large enough to be ingested as a file.
        LOAD(20_000, "bulk loads", "alter table %s alter generation type int using generation + 1");

        private final int rows;
        private final String about;
        private final String statement;

        Kind(int rows, String about, String statement) {
            this.rows = rows;
            this.about = about;
            this.statement = statement;
        }

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    SqlLargeWorkload(Kind kind) {
        this(kind, false);
    }

    /// @param isTidy true to drop the table at the end
    private SqlLargeWorkload(Kind kind, boolean isTidy) {
        this.kind = kind;
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-" + kind.label();
    }

    @Override
    public String about() {
        return "(heavy) %s of a whole table over SQL: every node shows each whole or not at all"
                .formatted(kind.about);
    }

    @Override
    public boolean isHeavy() {
        return true;
    }

    @Override
    public Workload harmless() {
        return new SqlLargeWorkload(kind, true);
    }

    private String table(WorkloadTarget site) {
        return SqlText.name(site, kind.label());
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
                        .formatted(table, kind.rows));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var rewrite = kind.statement.formatted(table(site));
        var touch = "update %s set touches = touches + 1 where id = %%d".formatted(table(site));
        var random = scope.random(0);
        List<Worker> workers = new ArrayList<>();
        for (var who = 0; who < 2; who++) {
            var link =
                    SqlLink.ofWriter(site, who, Connection.TRANSACTION_READ_COMMITTED)
                            .waiting(TIMEOUT);
            var client = scope.client();
            workers.add(
                    new SteppingWorker(
                            REWRITES_PER_SECOND,
                            () -> write(client, link, "rewrite", rewrite),
                            link::close));
        }
        var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED).waiting(TIMEOUT);
        var toucher = scope.client();
        workers.add(
                new SteppingWorker(
                        TOUCHES_PER_SECOND,
                        () ->
                                write(
                                        toucher,
                                        leader,
                                        "touch",
                                        touch.formatted(1 + random.nextInt(kind.rows))),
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

    private Worker reader(WorkloadScope scope, int node, String mode) {
        var client = scope.client();
        var link = SqlLink.toNode(scope.site(), node, "ha.read_mode=" + mode).waiting(TIMEOUT);
        return new SteppingWorker(
                LOOKS_PER_SECOND,
                () -> {
                    var _ = look(scope.site(), client, link, WorkloadScope.at(node, mode));
                },
                link::close);
    }

    private Optional<Object> look(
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
            try (var link = SqlLink.toNode(site, node, "ha.read_mode=strict").waiting(TIMEOUT)) {
                var _ = SqlLink.insist(() -> look(site, client, link, where));
            }
        }
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new LargeTransactionChecker(kind.rows), Availability.ofCalls());
    }
}
