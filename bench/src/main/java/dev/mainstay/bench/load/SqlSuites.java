package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlSuite.Kind;
import dev.mainstay.bench.load.SqlSuite.Load;
import dev.mainstay.bench.load.SqlSuite.Schedule;
import dev.mainstay.bench.load.SqlSuite.Step;
import dev.mainstay.bench.load.SqlSuite.Trial;
import dev.mainstay.bench.load.SqlSuite.Work;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The list of all loads of `bench/compare sql`, in the order in which they run.
final class SqlSuites {

    private static final String UPDATE =
            """
            \\set aid random(1, 100000 * :scale)
            UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
            """;

    private static final String VISITS =
            """
            CREATE TABLE visit (id bigserial PRIMARY KEY, visitor int, page text,
                seen timestamptz DEFAULT now());
            CREATE INDEX ON visit (visitor);
            """;

    private static final String INSERT =
            """
            \\set visitor random(1, 100000)
            INSERT INTO visit (visitor, page) VALUES (:visitor, '/products/overview');
            """;

    private static final String JOBS = "CREATE TABLE job (id bigserial PRIMARY KEY, task text)";

    private static final String QUEUE =
            """
            INSERT INTO job (task) VALUES ('send');
            DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id
                            LIMIT 1 FOR UPDATE SKIP LOCKED);
            """;

    private final Options options;
    private final ReportQueries queries;
    private final Load accounts = tables("bulk: pgbench -i", (side, _) -> side.initialize());
    private final Load sales = tables("bulk: INSERT ... SELECT", script("sales-tables.sql"));

    private interface Clients {
        Work run(SqlLoads side, int clients, int seconds) throws IOException;
    }

    SqlSuites(Options options) {
        this.options = options;
        queries = new ReportQueries(Duration.ofSeconds(options.number("query-limit")));
    }

    /// Returns the suites with only the loads that `--loads` selects.
    List<SqlSuite> selected() {
        var selected = new ArrayList<SqlSuite>();
        for (var suite : CompareSql.hasZones(options) ? List.of(acrossZones()) : onLoopback()) {
            var loads =
                    suite.loads().stream()
                            .filter(load -> selects(options.text("loads"), load.name()))
                            .toList();
            if (!loads.isEmpty()) {
                selected.add(new SqlSuite(suite.name(), suite.tables(), loads, suite.check()));
            }
        }
        return selected;
    }

    /// Returns whether a load is selected. The name must contain one of the texts, if there are
    /// any, and none of those that begin with a minus sign.
    ///
    /// @param texts separated by commas
    static boolean selects(String texts, String name) {
        var all = List.of(texts.split(",", -1));
        var wanted = all.stream().filter(text -> !text.startsWith("-")).toList();
        return (wanted.isEmpty() || wanted.stream().anyMatch(name::contains))
                && all.stream().noneMatch(t -> t.startsWith("-") && name.contains(t.substring(1)));
    }

    private List<SqlSuite> onLoopback() {
        var tpch = tables("tables of TPC-H", script("tpch-tables.sql"));
        var large = tables("bulk: a large table", script("large-tables.sql"));
        return List.of(
                newCluster(),
                shortTransactions(),
                sysbench(),
                tpcc(),
                firstRuns(sales, "sales-queries.sql"),
                queries("report queries", sales, "sales-queries.sql"),
                firstRuns(large, "large-queries.sql"),
                queries("large table", large, "large-queries.sql"),
                queries("TPC-H", tpch, "tpch-queries.sql"),
                bulk());
    }

    private SqlSuite acrossZones() {
        var loads = new ArrayList<>(inZone(" beside the leader", side -> side));
        loads.addAll(inZone(" in another zone", SqlLoads::inOtherZone));
        return new SqlSuite("three zones", List.of(accounts), loads, Step.NONE);
    }

    private List<Load> inZone(String where, UnaryOperator<SqlLoads> move) {
        UnaryOperator<Clients> there =
                work ->
                        (side, n, seconds) -> {
                            var done = work.run(move.apply(side), n, seconds);
                            // This fails if the leader has left its zone, which routed clients do
                            // not notice.
                            var _ = side.psql("");
                            return done;
                        };
        var loads = new ArrayList<Load>();
        loads.addAll(clients("select" + where, "1", there.apply(builtin("select-only"))));
        loads.addAll(
                clients("ten selects and an update" + where, "1", there.apply(pgbench(request()))));
        loads.addAll(clients("TPC-B" + where, "1,16", there.apply(builtin("tpcb-like"))));
        return loads;
    }

    /// Returns a transaction like that of a web request, which reads much and writes little.
    private static String request() {
        var script = new StringBuilder("\\set aid random(1, 100000 * :scale - 10)\nBEGIN;\n");
        for (int row = 1; row <= 10; row++) {
            script.append(
                    "SELECT abalance FROM pgbench_accounts WHERE aid = :aid + %d;\n"
                            .formatted(row));
        }
        return script
                + "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;\n"
                + "COMMIT;\n";
    }

    private SqlSuite newCluster() {
        int seconds = options.number("first-seconds");
        var name = "TPC-B in the first %d seconds".formatted(seconds);
        Trial tpcb = (side, time) -> side.builtin("tpcb-like", 16, time);
        var once = new Schedule(0, 1, seconds);
        var load = new Load(name, name + ", 16", Kind.TRANSACTIONS, once, Step.NONE, tpcb);
        return new SqlSuite("new cluster", List.of(accounts), List.of(load), Step.NONE);
    }

    private SqlSuite shortTransactions() {
        var loads = new ArrayList<Load>();
        loads.addAll(clients("TPC-B", "1,16,64", builtin("tpcb-like")));
        loads.addAll(clients("TPC-B by the simple protocol", "16", simple("tpcb-like")));
        loads.addAll(clients("update of one row", "1,16,64", pgbench(UPDATE)));
        loads.addAll(clients("insert with a sequence and an index", "16,64", pgbench(INSERT)));
        loads.addAll(clients("select of one row", "1,16,64", builtin("select-only")));
        loads.addAll(clients("select by the simple protocol", "16", simple("select-only")));
        loads.addAll(clients("job queue", "8", pgbench(QUEUE)));
        var empty = tables("empty tables", (side, _) -> side.timed(VISITS + JOBS));
        return new SqlSuite("short transactions", List.of(accounts, empty), loads, Step.NONE);
    }

    private SqlSuite sysbench() {
        var loads = new ArrayList<Load>();
        for (var test : List.of("oltp_read_only", "oltp_read_write")) {
            loads.addAll(clients("sysbench " + test, "16", (on, n, s) -> on.sysbench(test, n, s)));
        }
        var tables = tables("tables of sysbench", (side, _) -> side.prepareSysbench());
        return new SqlSuite("sysbench", List.of(tables), loads, Step.NONE);
    }

    private SqlSuite tpcc() {
        var warehouses = "\\set warehouses %d\n".formatted(options.number("warehouses"));
        return new SqlSuite(
                "TPC-C",
                List.of(
                        tables(
                                "tables of TPC-C",
                                (side, _) -> side.timed(warehouses + text("tpcc-tables.sql")))),
                clients("TPC-C", "16", pgbench(warehouses + text("tpcc-mix.pgbench"))),
                side -> {
                    var broken = side.psql(text("tpcc-check.sql"));
                    if (!broken.isEmpty()) {
                        throw new IOException(broken);
                    }
                });
    }

    /// Returns a suite that runs each query once and without a warm-up.
    private SqlSuite firstRuns(Load tables, String file) {
        var loads = new ArrayList<Load>();
        for (var query : ReportQueries.parse(text(file))) {
            var name = "run 1 of " + query.name();
            Trial trial = (side, _) -> queries.repeat(side, query, Duration.ZERO);
            loads.add(new Load(name, name, Kind.QUERY, new Schedule(0, 1, 0), Step.NONE, trial));
        }
        return new SqlSuite("first runs", List.of(tables), loads, Step.NONE);
    }

    private SqlSuite queries(String name, Load tables, String file) {
        var loads = new ArrayList<Load>();
        for (var query : ReportQueries.parse(text(file))) {
            // There are many queries, so each gets a tenth of a load's time.
            Trial trial = (side, s) -> queries.repeat(side, query, Duration.ofMillis(100L * s));
            loads.add(
                    new Load(query.name(), query.name(), Kind.QUERY, schedule(), Step.NONE, trial));
        }
        return new SqlSuite(name, List.of(tables), loads, Step.NONE);
    }

    private SqlSuite bulk() {
        var noIndex = "DROP INDEX IF EXISTS by_time";
        var noCopy = "DROP TABLE IF EXISTS copied";
        return new SqlSuite(
                "bulk work",
                List.of(accounts, sales),
                List.of(
                        accounts,
                        sales,
                        bulk("COPY TO", "", "\\copy sale TO /dev/null"),
                        bulk("CREATE TABLE AS", noCopy, "CREATE TABLE copied AS TABLE sale"),
                        bulk("CREATE INDEX", noIndex, "CREATE INDEX by_time ON sale (sold, state)"),
                        bulk(
                                "UPDATE of a tenth",
                                "",
                                "UPDATE sale SET amount = amount + 1 WHERE mod(id, 10) = 3"),
                        bulk(
                                "UPDATE of all rows",
                                "",
                                "UPDATE pgbench_accounts SET abalance = abalance + 1")),
                Step.NONE);
    }

    private Load bulk(String what, String before, String statement) {
        var name = "bulk: " + what;
        var schedule = new Schedule(0, options.number("bulk-rounds"), 0);
        Trial trial = (side, _) -> side.timed(statement);
        return new Load(name, name, Kind.BULK, schedule, side -> side.psql(before), trial);
    }

    /// @param usual the numbers of clients, unless `--clients` gives others
    private List<Load> clients(String name, String usual, Clients work) {
        var counts = options.text("clients").isEmpty() ? usual : options.text("clients");
        return Stream.of(counts.split(",", -1))
                .map(count -> clients(name, Integer.parseInt(count), work))
                .toList();
    }

    private Load clients(String name, int count, Clients work) {
        Trial trial = (side, seconds) -> work.run(side, count, seconds);
        return new Load(name, name + ", " + count, Kind.TRANSACTIONS, schedule(), Step.NONE, trial);
    }

    private Schedule schedule() {
        return new Schedule(
                options.number("warmup"), options.number("rounds"), options.number("seconds"));
    }

    private static Clients builtin(String name) {
        return (side, clients, seconds) -> side.builtin(name, clients, seconds);
    }

    private static Clients simple(String name) {
        return (side, clients, seconds) -> side.inMode("simple").builtin(name, clients, seconds);
    }

    private static Clients pgbench(String script) {
        return (side, clients, seconds) -> side.script(script, clients, seconds);
    }

    private static Load tables(String name, Trial fill) {
        return new Load(name, name, Kind.BULK, new Schedule(0, 1, 0), Step.NONE, fill);
    }

    private static Trial script(String file) {
        return (side, _) -> side.timed(text(file));
    }

    private static String text(String file) {
        try (var in = Objects.requireNonNull(SqlSuites.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
