package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.RulesChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Tests the constraints that the database enforces over SQL: unique keys, foreign keys, sequences
/// that never repeat a number, and an invariant under SERIALIZABLE transactions. [RulesChecker]
/// describes the calls and values.
final class SqlRulesWorkload implements Workload {

    private static final double CHANGES_PER_SECOND = 4;
    private static final double LOOKS_PER_SECOND = 2;

    /// The number of clients that compete for each name at about the same time.
    private static final int RIVALS = 3;

    private final AtomicLong owners = new AtomicLong();
    private final boolean isTidy;

    SqlRulesWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the tables at the end
    private SqlRulesWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-rules";
    }

    @Override
    public String about() {
        return "unique and foreign keys, sequences, and write skew over SQL: no node ever shows a"
                + " broken rule";
    }

    @Override
    public Workload harmless() {
        return new SqlRulesWorkload(true);
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        new RulesTables(site).create();
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var tables = new RulesTables(site);
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(clerk(scope, tables, node));
            workers.add(doctor(scope, tables, node));
            workers.add(inspector(scope, tables, node));
        }
        return workers;
    }

    private Worker clerk(WorkloadScope scope, RulesTables tables, int who) {
        var client = scope.client();
        var random = scope.random(who);
        var link = SqlLink.ofWriter(scope.site(), who, Connection.TRANSACTION_READ_COMMITTED);
        return new SteppingWorker(
                CHANGES_PER_SECOND,
                () -> {
                    if (random.nextBoolean()) {
                        take(tables, client, link);
                    } else {
                        changeFamily(tables, client, link, random);
                    }
                },
                link::close);
    }

    private void take(RulesTables tables, RecordingClient client, SqlLink link)
            throws InterruptedException {
        var owner = owners.incrementAndGet();
        var name = owner / RIVALS;
        var _ =
                client.write(
                        new Invocation(
                                "take", ReplyEvents.tree(name, owner, null), CallMetadata.NOTHING),
                        () -> link.run(c -> tables.take(c, name, owner)),
                        number ->
                                number.isPresent()
                                        ? ReplyEvents.ok(
                                                ReplyEvents.tree(name, owner, number.get()), 0)
                                        : refused("the name is taken"));
    }

    private static void changeFamily(
            RulesTables tables, RecordingClient client, SqlLink link, RandomGenerator random)
            throws InterruptedException {
        var parent = random.nextInt(RulesTables.PARENTS);
        var step = RulesTables.FAMILY.get(random.nextInt(RulesTables.FAMILY.size()));
        var _ =
                client.write(
                        new Invocation(
                                "family",
                                ReplyEvents.tree(step.name(), (long) parent),
                                CallMetadata.NOTHING),
                        () -> link.run(c -> tables.changeFamily(c, step, parent)),
                        isDone ->
                                isDone
                                        ? ReplyEvents.ok(
                                                ReplyEvents.tree(step.name(), (long) parent), 0)
                                        : refused("a reference is in the way"));
    }

    private static ReplyEvents refused(String why) {
        return ReplyEvents.declined(OpFailure.Kind.REFUSED, why);
    }

    /// Creates a worker that takes doctors off duty if another is on duty, and puts them back.
    private static Worker doctor(WorkloadScope scope, RulesTables tables, int who) {
        var client = scope.client();
        var random = scope.random(who + 100);
        var link = SqlLink.ofWriter(scope.site(), who + 2, Connection.TRANSACTION_SERIALIZABLE);
        return new SteppingWorker(
                CHANGES_PER_SECOND,
                () -> {
                    var doctor = random.nextInt(RulesTables.DOCTORS);
                    var leaves = random.nextBoolean();
                    var question =
                            new Invocation(
                                    leaves ? "leave" : "return",
                                    ReplyEvents.tree((long) doctor),
                                    CallMetadata.NOTHING);
                    var _ =
                            client.write(
                                    question,
                                    () -> link.run(c -> tables.changeShift(c, doctor, leaves)),
                                    _ -> ReplyEvents.ok(ReplyEvents.tree((long) doctor), 0));
                },
                link::close);
    }

    private static Worker inspector(WorkloadScope scope, RulesTables tables, int node) {
        var client = scope.client();
        var link = SqlLink.toNode(scope.site(), node);
        return new SteppingWorker(
                LOOKS_PER_SECOND,
                () -> {
                    var _ = readViolations(tables, client, link, node);
                },
                link::close);
    }

    private static Optional<Object> readViolations(
            RulesTables tables, RecordingClient client, SqlLink link, int node)
            throws InterruptedException {
        return client.read(
                new Invocation("look", null, WorkloadScope.at(node, "local")),
                () -> link.run(tables::countViolations),
                seen -> ReplyEvents.ok(seen, 0));
    }

    /// Checks the constraints on every node once more, and reads all of its names.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var tables = new RulesTables(site);
        var client = scope.client();
        long last;
        try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
            last = SqlLink.insist(() -> Optional.of(leader.run(tables::count)));
        }
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            try (var link = SqlLink.toNode(site, node)) {
                var _ =
                        SqlLink.insist(() ->
                                Optional.of(link.run(tables::countHere)).filter(n -> n >= last));
                var _ = SqlLink.insist(() -> readViolations(tables, client, link, at));
                var _ =
                        SqlLink.insist(() ->
                                client.read(
                                        new Invocation(
                                                "names", null, WorkloadScope.at(at, "local")),
                                        () -> link.run(tables::names),
                                        rows -> ReplyEvents.ok(rows, 0)));
            }
        }
        if (isTidy) {
            tables.drop(site);
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new RulesChecker(), Availability.ofCalls());
    }
}
