package dev.mainstay.bench.load;

import dev.mainstay.bench.load.Interruption.Lives;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.MemberDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.HdrHistogram.Histogram;

/// `bench/killloop sql`: clients with all three hosts in their URL insert rows while the leader is
/// repeatedly killed, stopped or switched over, and other clients read on each node. Afterwards
/// each node must have every acknowledged row exactly once. No read on a live node may have failed
/// or been staler than its mode allows.
///
/// With `--route leader` the writers are spread over all nodes, and only those on the node that
/// goes down may see errors. With `--clock-minutes N` the clocks jump before each leader change, so
/// that one is N minutes slow and one N minutes fast. With `--warmup N` the load runs for N seconds
/// before the first change. `--median-millis` and `--p99-millis` limit the writers' pauses, for
/// each kind of change and of writer, under a load that fits the machine's [Capacity].
public final class SqlKillLoop {

    private static final Map<String, String> OPTIONS =
            Map.ofEntries(
                    Map.entry("kills", "10"),
                    Map.entry("switchovers", "0"),
                    Map.entry("stops", "0"),
                    Map.entry("writers", "16"),
                    Map.entry("psql", "1"),
                    Map.entry("readers", "1"),
                    Map.entry("seed", "1"),
                    Map.entry("median-millis", "3000"),
                    Map.entry("p99-millis", "3000"),
                    Map.entry("route", "local"),
                    Map.entry("clock-minutes", "0"),
                    Map.entry("warmup", "0"),
                    Map.entry("journals", ""));
    private static final int NODES = 3;
    private static final Duration RECOVERY = Duration.ofSeconds(60);

    private final Options options;
    private final Capacity capacity;
    private final ClientFailures failures = ClientFailures.ofAllThreads();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final Lives lives = new Lives(NODES);
    private final SqlReaders readers = new SqlReaders(stop, lives);

    /// The writers' pauses, by kind of interruption and kind of writer.
    private final Map<String, Histogram> pauses = new TreeMap<>();

    private final List<SqlWriter> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /// Counts the errors on writers' connections that stayed open.
    private final Map<String, Long> refusals = new ConcurrentSkipListMap<>();

    private SqlKillLoop(Options options, Capacity capacity) {
        this.options = options;
        this.capacity = capacity;
    }

    public static void main(String[] arguments) throws Exception {
        var options = Options.orExit(arguments, OPTIONS);
        var capacity = Capacity.measure();
        System.out.println(capacity.describe());
        var verdict = new SqlKillLoop(options, capacity).run();
        System.out.println(verdict.text());
        System.exit(verdict.exitCode());
    }

    private Verdict run() throws IOException, InterruptedException, SQLException {
        var clockError = Duration.ofMinutes(options.number("clock-minutes"));
        try (var cluster = MainstayCluster.start(NODES, options.settings());
                var clocks = new SkewedClocks(cluster, clockError)) {
            try (var connection = DriverManager.getConnection(jdbc(cluster, 0, 60));
                    var statement = connection.createStatement()) {
                // The table has no key, so that a duplicated row would show.
                statement.execute("create table written (writer int, n int)");
                SqlReaders.prepare(statement);
            }
            startWriters(cluster);
            startReaders(cluster);
            Thread.sleep(Duration.ofSeconds(options.number("warmup")));
            try {
                interruptAll(cluster, clocks);
            } finally {
                keepJournals(cluster);
            }
            stop.set(true);
            for (var thread : threads) {
                thread.join();
            }
            return verdict(cluster);
        }
    }

    /// Saves the nodes' logs in the file that `--journals` names.
    private void keepJournals(MainstayCluster cluster) throws IOException {
        if (!options.text("journals").isEmpty()) {
            Files.writeString(Path.of(options.text("journals")), cluster.journals());
        }
    }

    private void startWriters(MainstayCluster cluster) throws IOException {
        for (int i = 0; i < capacity.clients(options.number("writers")); i++) {
            var url = jdbc(cluster, isRouted() ? i : 0, 3);
            writers.add(new SqlWriter.Jdbc(i, url, stop, refusals));
        }
        boolean isPsqlThere = options.number("psql") > 0 && SqlWriter.Psql.isInstalled();
        for (int i = 0; isPsqlThere && i < options.number("psql"); i++) {
            var url = libpq(cluster, i);
            writers.add(new SqlWriter.Psql(writers.size(), url, stop));
        }
        writers.forEach(writer -> start("writer-" + writer.number, writer));
    }

    private void startReaders(MainstayCluster cluster) {
        if (options.number("readers") > 0) {
            start("tick", () -> readers.tick(jdbc(cluster, 0, 3)));
        }
        for (int i = 0; i < options.number("readers"); i++) {
            for (int node = 0; node < NODES; node++) {
                int there = node;
                for (var mode : SqlReaders.Mode.values()) {
                    start(
                            "reader-%d-%s".formatted(node, mode),
                            () -> readers.read(there, cluster.sqlPort(there), mode));
                }
            }
        }
    }

    private void start(String name, Runnable work) {
        threads.add(Thread.ofPlatform().daemon().name(name).start(work));
    }

    private boolean isRouted() {
        return options.text("route").equals("leader");
    }

    /// @param first the node to try first, modulo the number of nodes
    private static String hosts(MainstayCluster cluster, int first) {
        var hosts = new ArrayList<String>();
        for (int node = 0; node < NODES; node++) {
            hosts.add("127.0.0.1:" + cluster.sqlPort((first + node) % NODES));
        }
        return String.join(",", hosts);
    }

    private String jdbc(MainstayCluster cluster, int first, int loginSeconds) {
        var target = isRouted() ? "options=-c%20ha.route=leader" : "targetServerType=primary";
        return "jdbc:postgresql://%s/postgres?user=postgres&%s&connectTimeout=2&loginTimeout=%d"
                        .formatted(hosts(cluster, first), target, loginSeconds)
                + "&socketTimeout=10&hostRecheckSeconds=0";
    }

    private String libpq(MainstayCluster cluster, int first) {
        var target =
                isRouted() ? "options=-c%20ha.route%3Dleader" : "target_session_attrs=read-write";
        return "postgresql://postgres@%s/postgres?%s&connect_timeout=2"
                .formatted(hosts(cluster, first), target);
    }

    private void interruptAll(MainstayCluster cluster, SkewedClocks clocks)
            throws IOException, InterruptedException, SQLException {
        var all = new ArrayList<Interruption>();
        for (var kind : Interruption.values()) {
            all.addAll(Collections.nCopies(options.number(kind.option), kind));
        }
        var random = new Random(options.number("seed"));
        Collections.shuffle(all, random);
        var comebacks = new NodeRestarts(cluster, lives, capacity);
        for (var kind : all) {
            clocks.move(random);
            Thread.sleep(random.nextInt(500, 2_000));
            interrupt(cluster, kind, comebacks);
        }
        for (int node = 0; node < NODES; node++) {
            comebacks.await(node);
        }
        System.out.println(comebacks);
    }

    private void interrupt(MainstayCluster cluster, Interruption kind, NodeRestarts comebacks)
            throws IOException, SQLException {
        if (kind != Interruption.KILL) {
            awaitCaughtUp(cluster);
        }
        int leader = cluster.awaitLeader();
        if (kind.endsNode) {
            comebacks.await(leader);
            lives.change(leader);
        }
        var present = writers.stream().map(SqlWriter::beginPause).toList();
        kind.strike(cluster, leader);
        present.forEach(WritePause::changed);
        Await.until(
                "all write again",
                capacity.patience(RECOVERY),
                () -> present.stream().allMatch(WritePause::isOver),
                () -> "after a " + kind);
        var told = new TreeMap<String, Long>();
        for (var writer : writers) {
            var name = kind + ", " + writer.getClass().getSimpleName();
            long millis = present.get(writers.indexOf(writer)).millis();
            pauses.computeIfAbsent(name, _ -> new Histogram(3)).recordValue(millis);
            told.merge(name, millis, Math::max);
        }
        System.out.printf(
                "%tT node %d; writers waited at most, in ms: %s%n",
                LocalTime.now(ZoneId.systemDefault()), leader, told);
        if (kind.endsNode) {
            comebacks.begin(leader);
        }
    }

    /// Waits until all nodes have caught up, as an operator would before planned work. A strict
    /// read returns once its node has applied everything.
    private void awaitCaughtUp(MainstayCluster cluster) {
        for (int node = 0; node < NODES; node++) {
            int port = cluster.sqlPort(node);
            Await.until(
                    "node %d has caught up".formatted(node),
                    capacity.patience(RECOVERY),
                    () -> SqlReaders.readsStrictly(port));
        }
    }

    private Verdict verdict(MainstayCluster cluster) throws SQLException {
        long acknowledged = writers.stream().mapToLong(w -> w.acknowledged.cardinality()).sum();
        long tried = writers.stream().mapToLong(w -> w.count).sum();
        var digests = MemberDigests.atOneIndex(cluster, capacity.patience(RECOVERY));
        long wrong = 0;
        for (int node = 0; node < NODES; node++) {
            wrong += wrong(cluster.sqlPort(node));
        }
        System.out.printf(
                "rows acknowledged %,d of %,d tried; missing, doubled or never sent on any node %d;"
                        + " digests %s%n",
                acknowledged,
                tried,
                wrong,
                MemberDigests.areEqual(digests) ? "equal" : "DIFFERENT");
        pauses.forEach((kind, times) ->
                System.out.printf(
                        "%s: writers waited p50 %d ms, p99 %d ms, max %d ms%n",
                        kind,
                        times.getValueAtPercentile(50),
                        times.getValueAtPercentile(99),
                        times.getMaxValue()));
        System.out.println("errors on connections that lived: " + refusals);
        System.out.println(readers);
        boolean isRight =
                wrong == 0
                        && refusals.keySet().stream()
                                .allMatch(error -> isExpected(error, isRouted()) || isLate(error))
                        && failures.isEmpty()
                        && (options.number("readers") == 0 || readers.haveAllSeenWrites(NODES))
                        && readers.wrong().isEmpty()
                        && MemberDigests.areEqual(digests)
                        && acknowledged > 0;
        return capacity.verdict(isRight, isSoonEnough());
    }

    private boolean isSoonEnough() {
        return pauses.values().stream().allMatch(times -> isWithinLimits(times, options))
                && refusals.keySet().stream().allMatch(error -> isExpected(error, isRouted()))
                && readers.late() == 0;
    }

    static boolean isWithinLimits(Histogram pauses, Options options) {
        return pauses.getValueAtPercentile(50) <= options.number("median-millis")
                && pauses.getValueAtPercentile(99) <= options.number("p99-millis");
    }

    /// Returns whether a node has given up its own wait for a leader.
    static boolean isLate(String error) {
        return error.startsWith("57P03 ");
    }

    /// Returns whether a change of the leader explains an error on a connection that stays open.
    static boolean isExpected(String error, boolean isRouted) {
        return !isRouted && error.matches("(?s)(40001|25006|57P0[13]|08007) .*");
    }

    private long wrong(int port) throws SQLException {
        var found = new HashMap<Integer, BitSet>();
        long wrong = 0;
        var url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(port);
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select writer, n from written")) {
            while (rows.next()) {
                var mine = found.computeIfAbsent(rows.getInt(1), _ -> new BitSet());
                wrong += mine.get(rows.getInt(2)) ? 1 : 0;
                mine.set(rows.getInt(2));
            }
        }
        for (var writer : writers) {
            wrong +=
                    writer.countWrongRows(
                            Objects.requireNonNullElseGet(
                                    found.remove(writer.number), BitSet::new));
        }
        return wrong + found.values().stream().mapToLong(BitSet::cardinality).sum();
    }
}
