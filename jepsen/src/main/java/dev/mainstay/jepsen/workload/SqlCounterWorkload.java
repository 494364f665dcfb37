package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.CounterChecker;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import dev.mainstay.support.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The SQL version of [CounterWorkload]. Transactions carry an idempotency key and are retried.
/// `ha.outcome` resolves those that were never acknowledged.
final class SqlCounterWorkload implements Workload {

    private static final int ADDITIONS_PER_COUNTER = 100;
    private static final double STEPS_PER_SECOND = 4;
    private static final int ATTEMPTS_MAX = 3;
    private static final Duration RESOLVING = Duration.ofSeconds(40);

    private record Addition(long counter, long id) {}

    private final AtomicLong ids = new AtomicLong();
    private final LinkedBlockingDeque<Addition> unknown = new LinkedBlockingDeque<>();
    private final LinkedBlockingDeque<Addition> acknowledged = new LinkedBlockingDeque<>();
    private final boolean isTidy;

    SqlCounterWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the tables at the end
    private SqlCounterWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-counter";
    }

    @Override
    public String about() {
        return "additions over SQL, sent again under the same key: each is carried out exactly"
                + " once";
    }

    @Override
    public Workload harmless() {
        return new SqlCounterWorkload(true);
    }

    private static String counters(WorkloadTarget site) {
        return SqlText.name(site, "counters");
    }

    private static String additions(WorkloadTarget site) {
        return SqlText.name(site, "additions");
    }

    private static String dropping(WorkloadTarget site) {
        return "drop table if exists %s, %s".formatted(counters(site), additions(site));
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        SqlText.define(
                site,
                additions(site),
                dropping(site),
                "create table %s (id bigint primary key, n bigint not null)"
                        .formatted(counters(site)),
                "create table %s (id bigint primary key, counter bigint not null, times int)"
                        .formatted(additions(site)));
    }

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        List<Worker> workers = new ArrayList<>();
        for (var i = 0; i < site.nodes(); i++) {
            var link = SqlLink.ofWriter(site, i, Connection.TRANSACTION_READ_COMMITTED);
            var hand = new CounterClient(new WorkloadScope(site, name()), link);
            var random = new WorkloadScope(site, name()).random(i);
            workers.add(
                    new SteppingWorker(
                            STEPS_PER_SECOND, () -> hand.step(random.nextInt(8)), hand::close));
        }
        return workers;
    }

    /// One client, used by one thread.
    private final class CounterClient {

        private final RecordingClient client;
        private final SqlLink link;
        private final String counters;
        private final String additions;
        private final String root;

        CounterClient(WorkloadScope scope, SqlLink link) {
            client = scope.client();
            this.link = link;
            counters = counters(scope.site());
            additions = additions(scope.site());
            root = scope.root();
        }

        void step(int choice) throws InterruptedException {
            switch (choice) {
                case 0, 1, 2, 3 -> add();
                case 4 -> repeat();
                case 5 -> {
                    var addition = unknown.pollFirst();
                    if (addition != null) {
                        resolve(addition);
                    }
                }
                default -> {
                    var _ = read(live());
                }
            }
        }

        private long live() {
            return ids.get() / ADDITIONS_PER_COUNTER;
        }

        private void add() throws InterruptedException {
            var id = ids.incrementAndGet();
            var addition = new Addition(id / ADDITIONS_PER_COUNTER, id);
            var tree = ReplyEvents.tree(addition.counter(), id);
            var done =
                    client.write(
                            new Invocation("add", tree, CallMetadata.NOTHING),
                            () -> insist(addition),
                            _ -> ReplyEvents.ok(tree, 0));
            (done.isPresent() ? acknowledged : unknown).addLast(addition);
        }

        /// Tries the addition a few times under the same idempotency key.
        private boolean insist(Addition addition) {
            var isUnknown = false;
            for (var attempt = 1; ; attempt++) {
                try {
                    return link.runOnce(c -> carryOut(c, addition));
                } catch (SqlFailure e) {
                    isUnknown |= e.attempt().type() == Event.Type.INFO;
                    if (attempt == ATTEMPTS_MAX) {
                        throw isUnknown ? new SqlFailure(e.attempt().maybeDone()) : e;
                    }
                }
            }
        }

        private boolean carryOut(Connection connection, Addition addition) throws SQLException {
            SqlText.execute(
                    connection, "set local ha.idempotency_key = '%s'".formatted(key(addition)));
            var counter =
                    "insert into %1$s values (?, 1) on conflict (id) do update set n = %1$s.n + 1"
                            .formatted(counters);
            SqlText.change(connection, counter, addition.counter());
            var self =
                    ("insert into %1$s values (?, ?, 1) on conflict (id) do update set times ="
                                    + " %1$s.times + 1")
                            .formatted(additions);
            SqlText.change(connection, self, addition.id(), addition.counter());
            return true;
        }

        private String key(Addition addition) {
            return root + addition.id();
        }

        /// Resends an acknowledged addition.
        private void repeat() throws InterruptedException {
            var addition = acknowledged.pollFirst();
            if (addition != null) {
                var tree = ReplyEvents.tree(addition.counter(), addition.id(), 0L);
                var _ =
                        client.read(
                                new Invocation("repeat", tree, CallMetadata.NOTHING),
                                () -> link.runOnce(c -> carryOut(c, addition)),
                                _ -> ReplyEvents.ok(tree, 0));
            }
        }

        /// Queries the addition's outcome, and requeues the addition if the query fails.
        private void resolve(Addition addition) throws InterruptedException {
            var select = "select (ha.outcome('%s') = 'committed')::int".formatted(key(addition));
            var told =
                    client.read(
                            new Invocation(
                                    "outcome",
                                    ReplyEvents.tree(addition.counter(), addition.id(), null, null),
                                    CallMetadata.NOTHING.withMode("outcome")),
                            () -> link.run(c -> SqlText.rows(c, select)),
                            rows ->
                                    ReplyEvents.ok(
                                            outcome(addition, rows.getFirst().getFirst()), 0));
            if (told.isEmpty()) {
                unknown.addLast(addition);
            }
        }

        private static Object outcome(Addition addition, @Nullable Long isCommitted) {
            var state = Long.valueOf(1).equals(isCommitted) ? "committed" : "aborted";
            return ReplyEvents.tree(addition.counter(), addition.id(), state, 0L);
        }

        private Optional<?> read(long counter) throws InterruptedException {
            var select =
                    "select coalesce(sum(n), 0)::bigint from %s where id = ?".formatted(counters);
            return ask("read", counter, select, rows -> rows.getFirst().getFirst());
        }

        private Optional<?> details(long counter) throws InterruptedException {
            var select = "select id, times from %s where counter = ?".formatted(additions);
            return ask("details", counter, select, rows -> rows);
        }

        private Optional<?> ask(
                String function,
                long counter,
                String select,
                Function<List<List<@Nullable Long>>, @Nullable Object> value)
                throws InterruptedException {
            return client.read(
                    new Invocation(
                            function,
                            ReplyEvents.tree(counter, null),
                            CallMetadata.NOTHING.withMode("strict")),
                    () -> link.run(c -> SqlText.newestRows(c, select, counter)),
                    rows -> ReplyEvents.ok(ReplyEvents.tree(counter, value.apply(rows)), 0));
        }

        /// Learns all outcomes, then reads all counters.
        void finish() throws InterruptedException {
            var deadline = Deadline.in(RESOLVING);
            var addition = unknown.pollFirst();
            while (addition != null && !deadline.hasPassed()) {
                resolve(addition);
                addition = unknown.pollFirst();
            }
            for (var counter = 0L; counter <= live(); counter++) {
                var which = counter;
                var _ = SqlLink.insist(() -> read(which).map(found -> (Object) found));
                var _ = SqlLink.insist(() -> details(which).map(found -> (Object) found));
            }
        }

        void close() {
            link.close();
        }
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var link = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED);
        var hand = new CounterClient(new WorkloadScope(site, name()), link);
        try {
            hand.finish();
        } finally {
            hand.close();
        }
        if (isTidy) {
            try (var leader = SqlLink.toLeader(site, Connection.TRANSACTION_READ_COMMITTED)) {
                var _ =
                        SqlLink.insist(() ->
                                Optional.of(leader.run(c -> SqlText.execute(c, dropping(site)))));
            }
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new CounterChecker(), Availability.ofCalls());
    }
}
