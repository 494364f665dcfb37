package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.SequenceChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import dev.mainstay.support.Deadline;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Sessions on all nodes draw from two sequences, singly and for many rows. One session moves the
/// second sequence ahead with `setval`. [SequenceChecker] describes the calls.
final class SqlSequenceWorkload implements Workload {

    private static final double DRAWS_PER_SECOND = 6;
    private static final double SETS_PER_SECOND = 6;

    /// Long enough for a statement to wait out a change of leader.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Override
    public String name() {
        return "sql-sequence";
    }

    @Override
    public String about() {
        return "(on request) nextval and setval: no value repeats, and no setval is lost";
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    private static String table(WorkloadTarget site, long sequence) {
        return SqlText.name(site, "drawn" + sequence);
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        for (var table : List.of(table(site, 0), table(site, 1))) {
            SqlText.define(
                    site,
                    table,
                    "drop table if exists " + table,
                    "create table %s (id bigserial, n int)".formatted(table));
        }
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var workers = new ArrayList<>(List.of(setter(scope)));
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(drawer(scope, node));
        }
        return workers;
    }

    private static Worker drawer(WorkloadScope scope, int node) {
        var client = scope.client();
        var random = scope.random(node);
        var link = SqlLink.toNode(scope.site(), node, "ha.route=leader").waiting(TIMEOUT);
        SteppingWorker.Step draw =
                () -> {
                    long sequence = random.nextInt(3) == 0 ? 0 : 1;
                    var table = table(scope.site(), sequence);
                    var query =
                            sequence == 0 && random.nextBoolean()
                                    ? "insert into %s (n) select generate_series(1, 11) returning id"
                                            .formatted(table)
                                    : "select nextval('%s_id_seq')".formatted(table);
                    var _ =
                            client.write(
                                    new Invocation(
                                            "draw",
                                            ReplyEvents.tree(sequence, null),
                                            WorkloadScope.at(node, "")),
                                    () -> link.run(c -> SqlText.rows(c, query)),
                                    rows -> ReplyEvents.ok(ReplyEvents.tree(sequence, rows), 0));
                };
        return new SteppingWorker(DRAWS_PER_SECOND, draw, link::close);
    }

    /// The setter pauses after a long wait, so that the others draw before its next call.
    private static Worker setter(WorkloadScope scope) {
        var client = scope.client();
        var next = new AtomicLong();
        var query = "select setval('%s_id_seq', ?)".formatted(table(scope.site(), 1));
        var link = SqlLink.toLeader(scope.site(), Connection.TRANSACTION_NONE).waiting(TIMEOUT);
        SteppingWorker.Step set =
                () -> {
                    long value = next.addAndGet(SequenceChecker.RANGE);
                    var call =
                            new Invocation(
                                    "set", ReplyEvents.tree(1L, value), CallMetadata.NOTHING);
                    var soon = Deadline.in(Duration.ofMillis(200));
                    var _ =
                            client.write(
                                    call,
                                    () -> link.run(c -> SqlText.rows(c, query, value)),
                                    _ -> ReplyEvents.ok(call.value(), 0));
                    if (soon.hasPassed()) {
                        link.close();
                        Thread.sleep(Duration.ofSeconds(1));
                    }
                };
        return new SteppingWorker(SETS_PER_SECOND, set, link::close);
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        SqlText.atLeader(
                site, "drop table if exists %s, %s".formatted(table(site, 0), table(site, 1)));
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new SequenceChecker(), Availability.ofCalls());
    }
}
