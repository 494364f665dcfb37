package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Do programs made for PostgreSQL print the same when they talk to Mainstay?
///
/// With `-Dsql.port=N` a server that runs already is asked.
@Tag("blackbox")
@Tag("clients")
@Needs("postgres")
class SqlProgramsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Path PSQL = Path.of("src", "test", "resources", "psql");
    private static final Path NODE = Path.of("src", "test", "node");

    /// What no two servers have in common: sizes, moments, and so the width of columns.
    private static final Map<Pattern, String> OWN =
            Map.of(
                    Pattern.compile("\\d+ (bytes|kB)"), "SIZE",
                    Pattern.compile("\\w{3} \\w{3} +\\d+ \\d\\d:\\d\\d:\\d\\d \\d{4}"), "TIME",
                    Pattern.compile("  +"), " ",
                    Pattern.compile("--+"), "--");

    /// The server's version, and a word that is new in each dump.
    private static final Pattern DUMPED_BY =
            Pattern.compile("(?m)^(-- Dumped from|.(un)?restrict ).*$");

    private static PostgresServers postgres;
    private static @Nullable MainstayCluster mainstay;
    private static int port;

    @BeforeAll
    static void start() throws IOException {
        postgres = PostgresServers.start(0, "fsync=off");
        var running = Integer.getInteger("sql.port");
        if (running == null) {
            mainstay = MainstayCluster.startCalm(1);
        }
        port = mainstay == null ? running : mainstay.sqlPort(0);
        assertThat(psql(port, "schema.sql")).isEqualTo(psql(postgres.port(0), "schema.sql"));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = postgres;
                var _ = mainstay) {
            // Both, even if one fails.
        }
    }

    /// Catalogs, formats, COPY, `\watch`, errors.
    @Test
    void psql_printsTheSame() throws IOException {
        var expected = parts(psql(postgres.port(0), "script.sql"));
        var answered = parts(psql(port, "script.sql"));

        assertThat(answered).hasSameSizeAs(expected).hasSizeGreaterThan(5);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(answered.get(i)).isEqualTo(expected.get(i));
        }
    }

    @Test
    void psql_completesTheSame_onTab() throws IOException {
        var expected = typed(postgres.port(0));

        assertThat(expected).contains("orders_by_total", "search_path");
        assertThat(typed(port)).isEqualTo(expected);
    }

    /// What is only ours stays out of it.
    @Test
    void pgDump_writesTheSame() throws IOException {
        var expected = dump(postgres.port(0));

        assertThat(expected).contains("CREATE TABLE shop.customers");
        assertThat(dump(port)).isEqualTo(expected);
    }

    /// `-Dextremes.seed=N` draws other values and indexes.
    @Tag("long")
    @Test
    void extremeValuesOfEveryType_endNoNode_andSurviveADumpAndARestart()
            throws IOException, SQLException {
        var node = mainstay;
        assumeTrue(node != null, "the server cannot be restarted");
        new ExtremeValues(Objects.requireNonNull(node), Long.getLong("extremes.seed", 1), false)
                .run();
    }

    @Test
    @Tag("long")
    void longerExtremeValues_inEveryKindOfIndex_endNoneOfThreeNodes()
            throws IOException, SQLException {
        long seed = Long.getLong("extremes.seed", System.nanoTime());
        System.out.println("-Dextremes.seed=" + seed);
        try (var cluster = MainstayCluster.startCalm(3)) {
            new ExtremeValues(cluster, seed, true).run();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "knex"})
    @Needs("node")
    void programsOfNode_printTheSame(String program) throws IOException {
        var expected = node(program, postgres.port(0));

        assertThat(expected.exit()).as(expected.err()).isZero();
        var answered = node(program, port);
        assertThat(answered.err()).isEmpty();
        assertThat(answered.out()).isEqualTo(expected.out());
    }

    @Test
    void aMonitor_findsEachStepOfACommit_andExtraSyncOnlyForThoseThatAsk() throws SQLException {
        var steps = "select step from ha.commit_latency where mean > '0' and p99 <= max";
        var waits =
                "select coalesce(sum(count), 0) from ha.commit_latency where step = 'extra_sync'";
        try (var session = Queries.connect(port, "")) {
            long before = Long.parseLong(Queries.rows(session, waits).getFirst());

            Queries.rows(session, "create role passing");
            Queries.rows(session, "set synchronous_commit = remote_apply");
            Queries.rows(session, "drop role passing");

            assertThat(Queries.rows(session, waits)).containsExactly(Long.toString(before + 1));
            assertThat(Queries.rows(session, steps))
                    .containsSubsequence("append", "quorum", "apply", "commit", "extra_sync");
        }
    }

    @Test
    void aMonitor_findsTheLimitOfWritesInFlight_asItWasSet() throws SQLException {
        var node = mainstay;
        assumeTrue(node != null, "the HTTP port is not known");
        assertThat(Queries.rows(port, "show ha.max_inflight_bytes")).containsExactly("64MB");
        Queries.rows(port, "alter system set ha.max_inflight_bytes = '16MB'");
        try {
            var metrics =
                    URI.create(
                            "http://127.0.0.1:%d/metrics"
                                    .formatted(Objects.requireNonNull(node).httpPort(0)));
            Queries.eventually(() -> {
                try (var page = metrics.toURL().openStream()) {
                    assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                            .containsPattern("gateway_inflight_bytes_max 1[.]?6777216");
                }
            });
        } finally {
            Queries.rows(port, "alter system reset ha.max_inflight_bytes");
        }
    }

    private static String psql(int port, String file) throws IOException {
        // One stream for both, so that errors stand where they happened.
        var line = "psql -X -a -h 127.0.0.1 -p %d -U postgres -f %s 2>&1".formatted(port, file);
        var ran = shell("cd '" + PSQL.toAbsolutePath() + "' && " + line, "");
        assertThat(ran.exit()).as(ran.out()).isZero();
        var text = ran.out();
        for (var own : OWN.entrySet()) {
            text = own.getKey().matcher(text).replaceAll(own.getValue());
        }
        return text;
    }

    private static List<String> parts(String output) {
        return List.of(output.split("(?m)^(?=\\\\echo == )", -1));
    }

    /// What a terminal shows after these keys. Each line is wiped out before Enter.
    private static String typed(int port) throws IOException {
        var keys = new ArrayList<String>();
        for (var line : Files.readAllLines(PSQL.resolve("keys.txt"))) {
            keys.add(line.replace('⇥', '\t') + "\u0001\u000b\n");
        }
        keys.add("\\q\n");
        var ran =
                shell(
                        "script -qec 'psql -X -P pager=off -h 127.0.0.1 -p %d -U postgres' /dev/null"
                                .formatted(port),
                        String.join("", keys));
        return ran.out().substring(Math.max(0, ran.out().indexOf("\npostgres=#")));
    }

    private static String dump(int port) throws IOException {
        var ran = shell("pg_dump -h 127.0.0.1 -p " + port + " -U postgres -N public", "");
        assertThat(ran.err()).isEmpty();
        return DUMPED_BY.matcher(ran.out()).replaceAll("");
    }

    private static ExternalCommand.Ran node(String program, int port) throws IOException {
        return ExternalCommand.run(
                List.of("node", NODE.resolve(program + ".js").toString(), Integer.toString(port)),
                PATIENCE);
    }

    private static ExternalCommand.Ran shell(String line, String input) throws IOException {
        var environment = Map.of("PGTZ", "UTC", "TERM", "dumb", "LC_ALL", "C.UTF-8");
        return ExternalCommand.run(List.of("sh", "-c", line), environment, input, PATIENCE);
    }
}
