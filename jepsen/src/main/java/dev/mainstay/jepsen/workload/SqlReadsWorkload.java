package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.checker.CountedReadModes;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.ReadsTables.Seen;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// The SQL version of [ReadsWorkload], in every `ha.read_mode`. [CountedReadModes] describes the
/// calls and values.
final class SqlReadsWorkload implements Workload {

    private static final int KEYS = 4;
    private static final int WRITERS = 2;
    private static final double WRITES_PER_SECOND = 3;
    private static final double READS_PER_SECOND = 4;
    private static final long[] BOUNDS_MILLIS = {200, 500, 2000};
    private static final List<String> STALE_ACTIONS = List.of("wait", "leader", "error");
    private static final String TOO_STALE = "55000";
    private static final long NO_CLAIM = -1;

    private final AtomicLong values = new AtomicLong();
    private final boolean isTidy;

    SqlReadsWorkload() {
        this(false);
    }

    /// @param isTidy true to drop the tables at the end
    private SqlReadsWorkload(boolean isTidy) {
        this.isTidy = isTidy;
    }

    @Override
    public String name() {
        return "sql-reads";
    }

    @Override
    public String about() {
        return "queries in each ha.read_mode at every node: each keeps its promise";
    }

    @Override
    public Workload harmless() {
        return new SqlReadsWorkload(true);
    }

    @Override
    public void begin(WorkloadTarget site) throws InterruptedException {
        new ReadsTables(site).create();
    }

    /// Creates one reader per node, two writers, and one client that carries its LSN from node to
    /// node.
    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        List<Worker> workers = new ArrayList<>();
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            var reader = new ReadsClient(scope, node, "reader" + node);
            var link = SqlLink.toNode(site, node);
            workers.add(
                    new SteppingWorker(
                            READS_PER_SECOND, () -> reader.readAt(at, link), link::close));
        }
        for (var i = 0; i < WRITERS; i++) {
            var writer = new ReadsClient(scope, site.nodes() + i, "writer" + i);
            var link = SqlLink.ofWriter(site, i, Connection.TRANSACTION_READ_COMMITTED);
            workers.add(
                    new SteppingWorker(WRITES_PER_SECOND, () -> writer.write(link), link::close));
        }
        workers.add(wanderer(scope));
        return workers;
    }

    private Worker wanderer(WorkloadScope scope) {
        var site = scope.site();
        var hand = new ReadsClient(scope, site.nodes() + WRITERS, "wandering");
        var links =
                IntStream.range(0, site.nodes())
                        .mapToObj(node ->
                                SqlLink.routed(site, node, Connection.TRANSACTION_READ_COMMITTED))
                        .toList();
        return new SteppingWorker(
                WRITES_PER_SECOND, () -> hand.wander(links), () -> links.forEach(SqlLink::close));
    }

    /// @param staleness the staleness that the node reported before the read, in milliseconds
    private record Answer(Seen seen, long staleness) {}

    /// One named client, used by one thread.
    private final class ReadsClient {

        private final WorkloadTarget site;
        private final ReadsTables tables;
        private final RecordingClient client;
        private final RandomGenerator random;
        private final String name;
        // The LSN and the write count of the newest state that this client has seen.
        private long lsn;
        private long count;

        ReadsClient(WorkloadScope scope, int who, String name) {
            this.site = scope.site();
            this.tables = new ReadsTables(site);
            this.client = scope.client();
            this.random = scope.random(who);
            this.name = name;
        }

        void readAt(int node, SqlLink link) throws InterruptedException {
            var _ =
                    switch (random.nextInt(3)) {
                        case 0 -> strict(node, link);
                        case 1 -> bounded(node, link);
                        default -> local(node, link);
                    };
        }

        /// Reads at once after a write, when a follower is most likely to lack it.
        void wander(List<SqlLink> links) throws InterruptedException {
            if (random.nextBoolean()) {
                write(links.get(random.nextInt(links.size())));
            }
            var node = random.nextInt(links.size());
            var mode = "set local ha.read_mode = 'session'";
            var least = "set local ha.min_lsn = '%X/%X'".formatted(lsn >>> 32, lsn & 0xFFFF_FFFFL);
            var _ =
                    read(
                            WorkloadScope.at(node, "session"),
                            links.get(node),
                            c -> query(c, mode, least));
        }

        Optional<Answer> strict(int node, SqlLink link) throws InterruptedException {
            return read(
                    WorkloadScope.at(node, "strict"),
                    link,
                    c -> query(c, "set ha.read_mode = strict"));
        }

        /// Reads locally. The staleness is queried first, because a later value would describe a
        /// newer state than the rows.
        Optional<Answer> local(int node, SqlLink link) throws InterruptedException {
            return read(
                    WorkloadScope.at(node, "local"),
                    link,
                    connection -> {
                        SqlText.execute(connection, "set ha.read_mode = 'local'");
                        var staleness = site.trueStaleness(ReadsTables.staleness(connection));
                        return Optional.of(new Answer(tables.read(connection), staleness));
                    });
        }

        private Optional<Answer> bounded(int node, SqlLink link) throws InterruptedException {
            var millis = BOUNDS_MILLIS[random.nextInt(BOUNDS_MILLIS.length)];
            var action = STALE_ACTIONS.get(random.nextInt(STALE_ACTIONS.size()));
            var settings =
                    ("set ha.max_staleness = %d; set ha.stale_action = '%s';"
                                    + " set ha.read_mode = bounded")
                            .formatted(millis, action);
            var mode = "bounded:" + site.trueMillis(millis);
            // A read that the leader may serve says nothing about this node's state.
            var about =
                    action.equals("leader")
                            ? CallMetadata.NOTHING.withMode(mode)
                            : WorkloadScope.at(node, mode);
            return read(
                    about,
                    link,
                    connection -> {
                        try {
                            return query(connection, settings);
                        } catch (SQLException e) {
                            if (action.equals("error") && TOO_STALE.equals(e.getSQLState())) {
                                return Optional.empty();
                            }
                            throw e;
                        }
                    });
        }

        private Optional<Answer> query(Connection connection, String... settings)
                throws SQLException {
            SqlText.execute(connection, settings);
            return Optional.of(new Answer(tables.read(connection), NO_CLAIM));
        }

        /// @param work returns empty if the node rejects the read as too stale
        private Optional<Answer> read(
                CallMetadata about, SqlLink link, SqlLink.Work<Optional<Answer>> work)
                throws InterruptedException {
            var found =
                    client.read(
                                    new Invocation(
                                            "read",
                                            ReplyEvents.tree(name, count, null, null, null),
                                            about),
                                    () -> link.run(work),
                                    answer ->
                                            answer.map(this::reply)
                                                    .orElse(
                                                            ReplyEvents.declined(
                                                                    OpFailure.Kind.REFUSED,
                                                                    "not proven to be new enough")))
                            .flatMap(answer -> answer);
            found.ifPresent(answer -> saw(answer.seen().lsn(), answer.seen().count()));
            return found;
        }

        private ReplyEvents reply(Answer answer) {
            var seen = answer.seen();
            return ReplyEvents.ok(
                    ReplyEvents.tree(name, count, answer.staleness(), seen.rows(), seen.count()),
                    0);
        }

        private void saw(long newLsn, long newCount) {
            lsn = Math.max(lsn, newLsn);
            count = Math.max(count, newCount);
        }

        void write(SqlLink link) throws InterruptedException {
            var key = random.nextInt(KEYS);
            var value = values.incrementAndGet();
            var _ =
                    client.write(
                            new Invocation(
                                    "write",
                                    ReplyEvents.tree(name, "put", "k" + key, value, null),
                                    CallMetadata.NOTHING),
                            () -> put(link, key, value),
                            n ->
                                    ReplyEvents.ok(
                                            ReplyEvents.tree(name, "put", "k" + key, value, n), 0));
        }

        /// Writes a key. The outcome counts as unknown if the client cannot learn the commit's LSN,
        /// because it then cannot ask to read its own write.
        private long put(SqlLink link, long key, long value) {
            long n = link.run(c -> tables.put(c, key, value));
            try {
                saw(link.run(ReadsTables::committedLsn), n);
            } catch (SqlFailure e) {
                throw new SqlFailure(e.attempt().maybeDone());
            }
            return n;
        }
    }

    @Override
    public void finish(WorkloadTarget site) throws InterruptedException {
        var hand = new ReadsClient(new WorkloadScope(site, name()), -1, "last");
        for (var node = 0; node < site.nodes(); node++) {
            var at = node;
            try (var link = SqlLink.toNode(site, node)) {
                var _ = SqlLink.insist(() -> hand.strict(at, link));
                var _ = SqlLink.insist(() -> hand.local(at, link));
            }
        }
        if (isTidy) {
            new ReadsTables(site).drop();
        }
    }

    @Override
    public List<Checker> checkers() {
        return List.of(new CountedReadModes(), Availability.ofCalls());
    }
}
