package dev.mainstay.bench.load;

import dev.mainstay.bench.load.AsyncWriter.Row;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import dev.mainstay.jepsen.cluster.arena.LocalArena;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.HdrHistogram.Histogram;

/// `bench/killloop off`: measures what `synchronous_commit = off` gains with latency between the
/// nodes, and what it loses when the leader is killed. Lost commits must be the last ones that the
/// leader acknowledged, must be listed in `ha.lost_commits`, and must never have been read.
public final class AsyncKillLoop {

    private static final Map<String, String> OPTIONS =
            Map.of("kills", "10", "writers", "4", "rtt-millis", "5", "seed", "1");
    private static final Duration RECOVERY = Duration.ofSeconds(60);
    private static final int TURNS = 10;
    private static final int ROWS_PER_TURN = 200;
    private static final long IDS_PER_WRITER = 1_000_000;

    private static final String LISTED =
            "select substring(change from '[0-9]+') from ha.lost_commits, unnest(changes) change"
                    + " where outcome = 'lost'";

    private final Options options;
    private final ClientFailures failures = ClientFailures.ofAllThreads();
    private final LocalArena arena;
    private final Random random;

    /// The rows that each leader acknowledged.
    private final List<List<Row>> terms = new ArrayList<>();

    private final Set<Long> read = ConcurrentHashMap.newKeySet();
    private long nextId;

    private AsyncKillLoop(Options options, LocalArena arena) {
        this.options = options;
        this.arena = arena;
        random = new Random(options.number("seed"));
    }

    public static void main(String[] arguments) throws Exception {
        var options = Options.orExit(arguments, OPTIONS);
        var builder = LocalArena.builder().setting("ha.election_timeout", "1s");
        for (var setting : options.settings()) {
            var pair = setting.split("=", 2);
            builder.setting(pair[0], pair[1]);
        }
        var capacity = Capacity.measure();
        System.out.println(capacity.describe());
        Verdict verdict;
        try (var arena = builder.start()) {
            verdict = new AsyncKillLoop(options, arena).run(capacity);
        }
        System.out.println(verdict.text());
        System.exit(verdict.exitCode());
    }

    private Verdict run(Capacity capacity) throws IOException, InterruptedException, SQLException {
        try (var connection = connect(leader(), "on");
                var statement = connection.createStatement()) {
            statement.execute("create table written (id bigint primary key)");
        }
        separate();
        boolean isFaster = isTwiceAsFast();
        for (int kill = 0; kill < options.number("kills"); kill++) {
            writeUntilKilled(kill % 2 == 0);
        }
        return capacity.verdict(verdict() && failures.isEmpty(), isFaster);
    }

    private int leader() {
        Await.until("a node leads", RECOVERY, () -> arena.leader().isPresent());
        return arena.leader().orElseThrow();
    }

    private Connection connect(int node, String commit) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/postgres?user=postgres&socketTimeout=30"
                                .formatted(arena.sqlEndpoint(node))
                        + "&options=-c%20ha.read_mode=strict%20-c%20synchronous_commit="
                        + commit);
    }

    private AsyncWriter writer(Connection connection) {
        nextId += IDS_PER_WRITER;
        return new AsyncWriter(connection, nextId);
    }

    private void separate() throws IOException {
        var links = arena.links().orElseThrow();
        var oneWay = Duration.ofMillis(options.number("rtt-millis")).dividedBy(2);
        links.heal();
        for (int from = 0; from < arena.size(); from++) {
            for (int step = 1; step < arena.size(); step++) {
                links.delay(from, (from + step) % arena.size(), oneWay, Duration.ZERO);
            }
        }
    }

    private boolean isTwiceAsFast() throws SQLException {
        var off = new Histogram(3);
        var on = new Histogram(3);
        try (var early = connect(leader(), "off");
                var patient = connect(leader(), "on")) {
            var first = writer(early);
            var second = writer(patient);
            for (int turn = 0; turn < TURNS; turn++) {
                time(first, off);
                time(second, on);
            }
        }
        double offMillis = off.getValueAtPercentile(50) / 1e6;
        double onMillis = on.getValueAtPercentile(50) / 1e6;
        System.out.printf(
                "one insert, p50: off %.2f ms, on %.2f ms; ratio %.2f (aim: below 0.5); of the"
                        + " means %.2f%n",
                offMillis, onMillis, offMillis / onMillis, off.getMean() / on.getMean());
        return 2 * offMillis < onMillis;
    }

    private static void time(AsyncWriter writer, Histogram times) throws SQLException {
        for (int row = 0; row < ROWS_PER_TURN; row++) {
            times.recordValue(writer.insert());
        }
    }

    /// @param isCutFirst true to cut the leader's links before the kill, which guarantees a loss
    private void writeUntilKilled(boolean isCutFirst)
            throws IOException, InterruptedException, SQLException {
        int leader = leader();
        var writers = new ArrayList<AsyncWriter>();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < options.number("writers"); i++) {
            writers.add(writer(connect(leader, "off")));
        }
        var reader = connect(leader, "on");
        threads.add(Thread.ofPlatform().start(() -> readUntilKilled(reader, writers)));
        writers.forEach(writer -> threads.add(Thread.ofPlatform().start(writer)));
        Thread.sleep(random.nextInt(1_000, 2_000));
        for (int step = 1; isCutFirst && step < arena.size(); step++) {
            arena.links().orElseThrow().cut(leader, (leader + step) % arena.size());
        }
        Thread.sleep(random.nextInt(20, 200));
        arena.kill(leader);
        for (var thread : threads) {
            thread.join();
        }
        terms.add(writers.stream().flatMap(writer -> writer.acknowledged.stream()).toList());
        leader();
        separate();
        arena.start(leader);
        if (!arena.awaitServing(RECOVERY).isEmpty()) {
            throw new IllegalStateException("not all nodes serve after a restart");
        }
    }

    /// Repeatedly reads each writer's newest row from the node's local state.
    private void readUntilKilled(Connection connection, List<AsyncWriter> writers) {
        var newest = "select id from written where id between ? and ? order by id desc limit 1";
        try (connection;
                var setting = connection.createStatement();
                var query = connection.prepareStatement(newest)) {
            setting.execute("set ha.read_mode = local");
            for (int turn = 0; ; turn++) {
                long first = writers.get(turn % writers.size()).firstId;
                query.setLong(1, first);
                query.setLong(2, first + IDS_PER_WRITER - 1);
                try (var row = query.executeQuery()) {
                    if (row.next()) {
                        read.add(row.getLong(1));
                    }
                }
            }
        } catch (SQLException _) {
            // The node was killed.
        }
    }

    private Set<Long> ids(String query) {
        var ids = new HashSet<Long>();
        try (var connection = connect(leader(), "on");
                var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                ids.add(rows.getLong(1));
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return ids;
    }

    private boolean verdict() throws InterruptedException {
        var kept = ids("select id from written");
        var acknowledged = terms.stream().flatMap(List::stream).map(Row::id).toList();
        var lost = acknowledged.stream().filter(id -> !kept.contains(id)).toList();
        var listed = ids(LISTED);
        for (int look = 0; look < RECOVERY.toSeconds() && !listed.containsAll(lost); look++) {
            Thread.sleep(1_000);
            listed.addAll(ids(LISTED));
        }
        long unlisted = lost.stream().filter(id -> !listed.contains(id)).count();
        long misreported = listed.stream().filter(kept::contains).count();
        long holes = terms.stream().filter(rows -> hasHole(rows, kept)).count();
        long vanished = read.stream().filter(id -> !kept.contains(id)).count();
        System.out.printf(
                "rows acknowledged %,d, lost %,d; of these not listed %d; listed but there %d;"
                        + " leaders that left a hole %d; rows read %,d, of these gone %d%n",
                acknowledged.size(),
                lost.size(),
                unlisted,
                misreported,
                holes,
                read.size(),
                vanished);
        return unlisted + misreported + holes + vanished == 0 && !lost.isEmpty() && !read.isEmpty();
    }

    /// Returns true if a surviving row was begun after a lost row had been acknowledged.
    static boolean hasHole(List<Row> rows, Set<Long> kept) {
        var lost = rows.stream().filter(row -> !kept.contains(row.id())).toList();
        return rows.stream()
                .filter(row -> kept.contains(row.id()))
                .anyMatch(row ->
                        lost.stream()
                                .anyMatch(gone -> row.begunNanos() - gone.acknowledgedNanos() > 0));
    }
}
