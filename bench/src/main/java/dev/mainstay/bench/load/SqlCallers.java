package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// SQL clients that use a cluster while its nodes are restarted. Runs until standard input ends.
///
/// Each writer adds numbered rows to a ledger, and repeats a transaction after the errors that a
/// restart may cause. A reader on each node checks that every acknowledged row is there and that no
/// lock has let two writers in. Any other error fails the run, and so does a stall.
public final class SqlCallers {

    private static final Map<String, String> OPTIONS =
            Map.of("hosts", "", "pause", "50", "capacity", "100");

    /// The time limit for one transaction with all its retries.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// After these errors the transaction was not committed.
    private static final Set<String> REFUSED = Set.of("08001", "25006", "40001", "57P03");

    /// After these errors the transaction may have been committed.
    private static final Set<String> UNKNOWN = Set.of("08003", "08006", "08007", "57P01");

    private static final String UNIQUE_VIOLATION = "23505";

    /// The work that a transaction does besides adding its row.
    private enum Work {
        INSERT,
        ROW_LOCK,
        ADVISORY_LOCK,
        DDL
    }

    private final List<String> hosts;
    private final Capacity capacity;
    private final int pauseMillis;

    /// For each writer, the number of its last row that was acknowledged.
    private final AtomicLongArray acknowledged;

    private final Map<String, Long> retries = new ConcurrentSkipListMap<>();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();

    /// Volatile: set by the main thread.
    private volatile boolean isOver;

    private SqlCallers(Options options) {
        hosts = List.of(options.text("hosts").split(",", -1));
        capacity = new Capacity(options.number("capacity"));
        pauseMillis = (int) (options.number("pause") / capacity.load());
        acknowledged = new AtomicLongArray((hosts.size() + 1) * Work.values().length);
    }

    public static void main(String[] arguments) throws Exception {
        System.exit(new SqlCallers(Options.orExit(arguments, OPTIONS)).run().exitCode());
    }

    private Verdict run() throws IOException, InterruptedException {
        try (var client = new Client(url(0))) {
            client.repeat(SqlCallers::createTables);
        }
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < acknowledged.length(); i++) {
            int writer = i;
            threads.add(Thread.ofPlatform().start(() -> write(writer)));
        }
        for (int i = 0; i < hosts.size(); i++) {
            var url = url(i);
            threads.add(Thread.ofPlatform().start(() -> read(url)));
        }
        while (System.in.read() >= 0) {
            // The parent process ends this program by closing its input.
        }
        isOver = true;
        for (var thread : threads) {
            thread.join();
        }
        try (var client = new Client(url(0))) {
            client.repeat(this::check);
            client.repeat(SqlCallers::checkUpgraded);
        }
        return report();
    }

    private Verdict report() {
        long commits = 0;
        for (int i = 0; i < acknowledged.length(); i++) {
            commits += acknowledged.get(i);
        }
        System.out.printf(
                "sql: %,d commits, %,d checks, %,d failed, the longest took %d ms; repeated: %s%n",
                commits,
                reads.get(),
                failures.get(),
                TimeUnit.NANOSECONDS.toMillis(longestNanos.get()),
                retries);
        return capacity.verdict(
                failures.get() == 0 && commits > 0, longestNanos.get() <= PATIENCE.toNanos());
    }

    /// Returns the URL of a routed session that prefers this node. A number beyond the last node
    /// means the leader.
    private String url(int node) {
        var order = new ArrayList<>(hosts);
        Collections.rotate(order, -node);
        return "jdbc:postgresql://%s/postgres?user=postgres&socketTimeout=%d&%s"
                .formatted(
                        String.join(",", order),
                        capacity.patience(PATIENCE).toSeconds(),
                        node < hosts.size()
                                ? "options=-c%20ha.route=leader"
                                : "targetServerType=primary");
    }

    private static void createTables(Connection session) throws SQLException {
        execute(
                session,
                "create table if not exists ledger (writer int, n int, work text, primary key"
                        + " (writer, n))");
        execute(session, "create table if not exists counter (work text primary key, n int)");
        execute(
                session,
                "insert into counter values ('ROW_LOCK', 0), ('ADVISORY_LOCK', 0) on conflict do"
                        + " nothing");
    }

    private void write(int writer) {
        var work = Work.values()[writer % Work.values().length];
        try (var client = new Client(url(writer / Work.values().length))) {
            while (!isOver) {
                long number = acknowledged.get(writer) + 1;
                if (!client.repeat(session -> write(session, work, writer, number))) {
                    return;
                }
                acknowledged.set(writer, number);
                pause(work == Work.DDL ? 20L * pauseMillis : pauseMillis);
            }
        }
    }

    /// The counters are read and written in two steps, so only the lock keeps them right.
    private static void write(Connection session, Work work, int writer, long number)
            throws SQLException {
        execute(
                session,
                "insert into ledger values (%d, %d, '%s')".formatted(writer, number, work));
        switch (work) {
            case INSERT -> {}
            case ROW_LOCK -> increment(session, work, " for update");
            case ADVISORY_LOCK -> {
                execute(session, "select pg_advisory_xact_lock(1)");
                increment(session, work, "");
            }
            case DDL -> {
                execute(session, "drop table if exists scratch" + writer);
                execute(session, "create table scratch" + writer + " (id serial primary key)");
            }
        }
    }

    private static void increment(Connection session, Work work, String locking)
            throws SQLException {
        long seen = number(session, "select n from counter where work = '" + work + "'" + locking);
        execute(session, "update counter set n = %d where work = '%s'".formatted(seen + 1, work));
    }

    private void read(String url) {
        try (var client = new Client(url)) {
            while (!isOver && client.repeat(this::check)) {
                pause(10L * pauseMillis);
            }
        }
    }

    private void check(Connection session) throws SQLException {
        for (int writer = 0; writer < acknowledged.length(); writer++) {
            long expected = acknowledged.get(writer);
            long found =
                    number(
                            session,
                            "select count(*) from ledger where writer = %d and n <= %d"
                                    .formatted(writer, expected));
            if (found != expected) {
                throw new SQLException(
                        "writer %d has %d of %d rows".formatted(writer, found, expected));
            }
        }
        long lost =
                number(
                        session,
                        "select (select count(*) from ledger where work like '%LOCK') - sum(n) from"
                                + " counter");
        if (lost != 0) {
            throw new SQLException(lost + " increments under a lock are lost");
        }
        reads.incrementAndGet();
    }

    private static void checkUpgraded(Connection session) throws SQLException {
        if (number(
                        session,
                        "select count(*) from ha.upgrade_status u (name, version, reads, used)"
                                + " where reads > used")
                > 0) {
            throw new SQLException("the cluster does not use the newest format");
        }
    }

    private static void execute(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long number(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement();
                var rows = statement.executeQuery(sql)) {
            var _ = rows.next();
            return rows.getLong(1);
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private interface Statements {
        void run(Connection session) throws SQLException;
    }

    /// One connection, which is replaced after each error. One thread.
    private final class Client implements AutoCloseable {

        private final String url;
        private @Nullable Connection session;

        Client(String url) {
            this.url = url;
        }

        /// Retries a transaction until it commits. Returns false on a permanent failure.
        boolean repeat(Statements statements) {
            long begun = System.nanoTime();
            var deadline = Deadline.in(capacity.patience(PATIENCE));
            boolean mayBeCommitted = false;
            while (true) {
                try {
                    commit(statements);
                    break;
                } catch (SQLException e) {
                    close();
                    var state = String.valueOf(e.getSQLState());
                    if (mayBeCommitted && state.equals(UNIQUE_VIOLATION)) {
                        break;
                    }
                    mayBeCommitted |= UNKNOWN.contains(state);
                    boolean isExpected = REFUSED.contains(state) || UNKNOWN.contains(state);
                    if (!isExpected || deadline.hasPassed()) {
                        failures.incrementAndGet();
                        System.out.printf(
                                "%tT.%<tL SQL failed: %s %s%n",
                                System.currentTimeMillis(), state, e);
                        return false;
                    }
                    retries.merge(state, 1L, Long::sum);
                    pause(pauseMillis);
                }
            }
            longestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
            return true;
        }

        private void commit(Statements statements) throws SQLException {
            var present = session;
            if (present == null) {
                present = DriverManager.getConnection(url);
                session = present;
                present.setAutoCommit(false);
            }
            statements.run(present);
            present.commit();
        }

        @Override
        public void close() {
            try (var _ = session) {
                session = null;
            } catch (SQLException _) {
                // The connection was broken already.
            }
        }
    }
}
