package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.IsolationLevel;
import dev.mainstay.jepsen.checker.ListAppend;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.ListSteps.Step;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The SQL version of [AppendWorkload], with arrays in a table and transactions at one isolation
/// level. Every node also reads all live lists locally (`look`): two nodes that showed commits in
/// different orders would be a long fork.
final class SqlAppendWorkload implements Workload {

    private static final double TRANSACTIONS_PER_SECOND = 6;
    private static final double LOOKS_PER_SECOND = 1.5;
    private static final int KEYS_PER_FINAL_READ = 4;

    private final ListSteps lists = new ListSteps();
    private final Isolation isolation;
    private final boolean isTidy;

    /// @param isTidy true to drop the table at the end
    private SqlAppendWorkload(Isolation isolation, boolean isTidy) {
        this.isolation = isolation;
        this.isTidy = isTidy;
    }

    static Workload serializable() {
        return new SqlAppendWorkload(Isolation.SERIALIZABLE, false);
    }

    static Workload repeatableRead() {
        return new SqlAppendWorkload(Isolation.REPEATABLE_READ, false);
    }

    static Workload readCommitted() {
        return new SqlAppendWorkload(Isolation.READ_COMMITTED, false);
    }

    /// The isolation level that transactions request, and the guarantee that is checked for it.
    private enum Isolation {
        SERIALIZABLE(
                "sql-append",
                Connection.TRANSACTION_SERIALIZABLE,
                IsolationLevel.STRICT_SERIALIZABLE),
        REPEATABLE_READ(
                "sql-append-repeatable",
                Connection.TRANSACTION_REPEATABLE_READ,
                IsolationLevel.SNAPSHOT),
        READ_COMMITTED(
                "sql-append-committed",
                Connection.TRANSACTION_READ_COMMITTED,
                IsolationLevel.READ_COMMITTED);

        private final String workload;
        private final int number;
        private final IsolationLevel promise;

        Isolation(String workload, int number, IsolationLevel promise) {
            this.workload = workload;
            this.number = number;
            this.promise = promise;
        }
    }

    @Override
    public String name() {
        return isolation.workload;
    }

    @Override
    public String about() {
        return "%s transactions over SQL that read and append to arrays: %s"
                .formatted(words(isolation), words(isolation.promise));
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    @Override
    public Workload harmless() {
        return new SqlAppendWorkload(isolation, true);
    }

    private String table(WorkloadTarget site) {
        return SqlText.name(site, "lists_" + isolation.number);
    }

    private SqlLink link(WorkloadTarget site) {
        return SqlLink.toLeader(site, isolation.number);
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        var table = table(site);
        SqlText.define(
                site,
                table,
                "drop table if exists " + table,
                "create table %s (k bigint primary key, v bigint[] not null)".formatted(table));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var i = 0; i < site.nodes(); i++) {
            var link = SqlLink.ofWriter(site, i, isolation.number);
            var body = new Body(table(site), link, scope.random(i));
            var client = scope.client();
            workers.add(
                    new SteppingWorker(
                            TRANSACTIONS_PER_SECOND, () -> transact(client, body), link::close));
            workers.add(new LocalReader(scope, i));
        }
        return workers;
    }

    /// Reads the live lists on one node. Each new connection counts as a new client, because reads
    /// are monotonic only within a connection.
    private final class LocalReader implements Worker {

        private final WorkloadScope scope;
        private final CallMetadata about;
        private final Body body;
        private RecordingClient client;

        LocalReader(WorkloadScope scope, int node) {
            this.scope = scope;
            about = WorkloadScope.at(node, "local");
            var link = SqlLink.localReads(scope.site(), node, isolation.number);
            body = new Body(table(scope.site()), link, scope.random(node));
            client = scope.client();
        }

        @Override
        public void step() throws InterruptedException {
            if (!body.link().isOpen()) {
                client = scope.client();
            }
            var steps = lists.liveKeys().stream().map(key -> new Step(key, 0)).toList();
            var _ =
                    client.read(
                            new Invocation("look", ListSteps.asked(steps), about),
                            () -> body.readLocally(steps),
                            seen -> ReplyEvents.ok(seen, 0));
        }

        @Override
        public double stepsPerSecond() {
            return LOOKS_PER_SECOND;
        }

        @Override
        public void close() {
            body.link().close();
        }
    }

    private void transact(RecordingClient client, Body body) throws InterruptedException {
        var steps = lists.next(body.random());
        if (steps.stream().noneMatch(Step::isAppend)) {
            var _ = read(client, body, steps);
            return;
        }
        var question = new Invocation("txn", ListSteps.asked(steps), CallMetadata.NOTHING);
        if (client.write(question, () -> body.run(steps), done -> ReplyEvents.ok(done, 0))
                .isEmpty()) {
            lists.unknown(steps);
        }
    }

    private static Optional<Object> read(RecordingClient client, Body body, List<Step> steps)
            throws InterruptedException {
        var about = CallMetadata.NOTHING.withMode("strict");
        return client.read(
                new Invocation("txn", ListSteps.asked(steps), about),
                () -> body.run(steps),
                done -> ReplyEvents.ok(done, 0));
    }

    /// One client's transactions.
    private record Body(String table, SqlLink link, RandomGenerator random) {

        /// Runs the steps, and returns them with the read results filled in.
        Object run(List<Step> steps) {
            return run(steps, false);
        }

        /// Runs read steps whose results may be stale.
        Object readLocally(List<Step> steps) {
            return run(steps, true);
        }

        private Object run(List<Step> steps, boolean mayBeOld) {
            return link.run(connection -> {
                List<Object> tree = new ArrayList<>();
                for (var step : steps) {
                    tree.add(
                            step.isAppend()
                                    ? append(connection, step)
                                    : ReplyEvents.tree(
                                            "r",
                                            step.key(),
                                            read(connection, step.key(), mayBeOld)));
                }
                return List.copyOf(tree);
            });
        }

        private Object append(Connection connection, Step step) throws SQLException {
            if (random.nextBoolean() || !isUpdated(connection, step)) {
                var upsert =
                        ("insert into %1$s values (?, array[?]) on conflict (k) do update set v ="
                                        + " %1$s.v || excluded.v")
                                .formatted(table);
                try (var statement = connection.prepareStatement(upsert)) {
                    statement.setLong(1, step.key());
                    statement.setLong(2, step.element());
                    statement.executeUpdate();
                }
            }
            return ReplyEvents.tree("append", step.key(), step.element());
        }

        private boolean isUpdated(Connection connection, Step step) throws SQLException {
            var update = "update %s set v = v || ? where k = ?".formatted(table);
            try (var statement = connection.prepareStatement(update)) {
                statement.setLong(1, step.element());
                statement.setLong(2, step.key());
                return statement.executeUpdate() == 1;
            }
        }

        /// Reads a list. A deposed leader may return stale data, but then reports itself as
        /// read-only, which fails the read unless `mayBeOld`.
        private List<Long> read(Connection connection, long key, boolean mayBeOld)
                throws SQLException {
            var select =
                    ("select (select v from %s where k = ?),"
                                    + " current_setting('transaction_read_only')")
                            .formatted(table);
            try (var statement = connection.prepareStatement(select)) {
                statement.setLong(1, key);
                try (var rows = statement.executeQuery()) {
                    var _ = rows.next();
                    if (!mayBeOld && "on".equals(rows.getString(2))) {
                        throw new SQLException("the node does not lead any more", "25006");
                    }
                    var array = rows.getArray(1);
                    return array == null ? List.of() : List.of((Long[]) array.getArray());
                }
            }
        }
    }

    /// Reads every key ever used.
    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var scope = new WorkloadScope(site, name());
        var client = scope.client();
        var keys = lists.allKeys();
        try (var link = link(site)) {
            var body = new Body(table(site), link, scope.random(-1));
            for (var from = 0; from < keys.size(); from += KEYS_PER_FINAL_READ) {
                var to = Math.min(keys.size(), from + KEYS_PER_FINAL_READ);
                var steps = keys.subList(from, to).stream().map(key -> new Step(key, 0)).toList();
                var _ = SqlLink.insist(() -> read(client, body, steps));
            }
        }
        if (isTidy) {
            SqlText.atLeader(site, "drop table if exists " + table(site));
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new ListAppend(isolation.promise), Availability.ofCalls());
    }
}
