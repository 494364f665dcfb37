package dev.mainstay.jepsen.movein;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `mainstay move-in` between a real PostgreSQL and a cluster. `-Dnodes`, and pgbench's `-Dscale`
/// and `-Drate`, set the size.
@Tag("blackbox")
@Tag("long")
@Tag("replication")
class MoveInTest {
    private static final Duration PATIENCE = Duration.ofMinutes(30);
    private static final Path PROGRAM =
            Path.of(System.getProperty("mainstay.home", ""), "bin/mainstay");

    private static final String BALANCES =
            """
            SELECT (SELECT sum(abalance) FROM pgbench_accounts) UNION ALL
            SELECT (SELECT sum(tbalance) FROM pgbench_tellers) UNION ALL
            SELECT (SELECT sum(bbalance) FROM pgbench_branches) UNION ALL
            SELECT (SELECT sum(delta) FROM pgbench_history)
            """;

    private static final String LEFT_ON_SOURCE =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"
                    + " UNION ALL SELECT pubname FROM pg_publication WHERE pubname ~ 'move_in'";

    @SuppressWarnings("NullAway.Init")
    private static PostgresServers postgres;

    @SuppressWarnings("NullAway.Init")
    private static MainstayCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        postgres = PostgresServers.start(0, "wal_level=logical");
        cluster = MainstayCluster.startCalm(Integer.getInteger("nodes", 3));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = postgres) {
            cluster.close();
        }
    }

    @Test
    void underPgbench_theBalancesAgree_andAClientOfBothSidesLosesNoWrite() throws Exception {
        var move = new Move("bank", "CREATE TABLE probe (id serial PRIMARY KEY)");
        var scale = System.getProperty("scale", "1");
        assertThat(ExternalCommand.run(pgbench("-i", "-s", scale), PATIENCE).exit()).isZero();
        var load =
                new ProcessBuilder(
                                pgbench("-c4", "-T3600", "-R", System.getProperty("rate", "200")))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        var probe = new Probe();
        var prober = Thread.ofPlatform().start(probe);
        try {
            System.out.println(move.succeeds("--cut-over"));
            int before = probe.acknowledged.size();
            Await.until("writes on the target", PATIENCE, () -> probe.acknowledged.size() > before);
        } finally {
            load.destroy();
            prober.interrupt();
            prober.join();
        }

        System.out.printf("the client's longest wait for a commit: %.2f s%n", probe.gapMax / 1e9);
        var balances = move.onSource(BALANCES);
        assertThat(move.onTarget(BALANCES)).isEqualTo(balances).containsOnly(balances.getFirst());
        assertThat(move.onTarget("SELECT count(*) > 0 FROM pgbench_history")).containsExactly("t");
        assertThat(probe.acknowledged).doesNotHaveDuplicates();
        assertThat(move.onTarget("SELECT id FROM probe")).containsAll(probe.acknowledged);
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
        assertThatThrownBy(() -> move.onSource("DELETE FROM probe"))
                .hasMessageContaining("read-only");
    }

    private static List<String> pgbench(String... options) {
        var line = new ArrayList<>(List.of("pgbench"));
        line.addAll(List.of(options));
        line.add("postgresql://postgres@127.0.0.1:" + postgres.port(0) + "/bank");
        return line;
    }

    @Test
    void theCheck_namesEveryObstacle_andChangesNothing() throws Exception {
        var move =
                new Move(
                        "obstacles",
                        """
                        CREATE ROLE checked PASSWORD 'secret';
                        CREATE EXTENSION ltree; CREATE EXTENSION pgcrypto;
                        CREATE TABLE parts (id int PRIMARY KEY, path ltree);
                        CREATE TABLE cards (id int PRIMARY KEY,
                            hash bytea DEFAULT digest('', 'md5'),
                            pin bytea DEFAULT pgp_sym_encrypt('', ''));
                        CREATE POLICY small ON cards USING (xml_is_well_formed_content(id::text));
                        CREATE VIEW of_parts AS TABLE parts;
                        CREATE TABLE docs (id int PRIMARY KEY, tags text[], shapes polygon[],
                            body text CHECK (xml_is_well_formed(body)));
                        CREATE INDEX by_tag ON docs USING gist (point(id, id));
                        CREATE TABLE keyless AS SELECT 1 AS n; DELETE FROM keyless;
                        CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
                        SELECT lo_create(0), pg_stat_force_next_flush()
                        """);
        var objects = "SELECT datname FROM pg_database UNION ALL SELECT rolname FROM pg_roles";
        var before = query(cluster.sqlPort(0), "postgres", objects);

        assertThat(move.fails())
                .contains(
                        "error: extension ltree: ",
                        "table public.parts, view public.of_parts",
                        "calls pgp_sym_encrypt()",
                        "warning: policy small on table public.cards: calls ",
                        "error: index public.by_tag: ",
                        "error: column public.docs.shapes: ",
                        "error: table public.keyless: has had updates or deletes",
                        "error: table public.cache: is unlogged",
                        "error: large objects: ",
                        "calls xml_is_well_formed()")
                .doesNotContain("secret", "SCRAM", "digest()");
        assertThat(query(cluster.sqlPort(0), "postgres", objects)).isEqualTo(before);
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
    }

    @Test
    void rolesSettingsSequencesAndViews_arrive_andLeftOutObjectsDoNot() throws Exception {
        var move =
                new Move(
                        "whole",
                        """
                        CREATE ROLE readers; CREATE ROLE ann LOGIN PASSWORD 'x' IN ROLE readers;
                        ALTER ROLE postgres PASSWORD 'not for the target';
                        ALTER ROLE ann SET work_mem = '5MB'; ALTER DATABASE whole OWNER TO ann;
                        ALTER DATABASE whole SET search_path = "A b", public;
                        ALTER DATABASE whole SET TimeZone = 'Asia/Tokyo';
                        ALTER DATABASE whole SET extra_float_digits = -3;
                        REVOKE TEMP ON DATABASE whole FROM PUBLIC; CREATE SCHEMA "A b";
                        CREATE TABLE "A b"."it's" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                            at timestamptz DEFAULT now(), f float8 DEFAULT pi(), "ü" jsonb, b bytea,
                            twice int GENERATED ALWAYS AS (id * 2) STORED);
                        INSERT INTO "A b"."it's" ("ü", b) VALUES ('{"é": 1.50}', 'x'), (NULL, '');
                        CREATE INDEX by_key ON "A b"."it's" USING gin ("ü");
                        GRANT SELECT ON "A b"."it's" TO readers;
                        CREATE MATERIALIZED VIEW total AS SELECT sum(twice) FROM "A b"."it's";
                        CREATE SEQUENCE unused; SELECT setval('unused', 42, false);
                        CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 1; END;
                        """);
        move.onSource(
                "CREATE UNLOGGED TABLE public.cache AS SELECT 1 AS n; CREATE INDEX ON cache (n)");

        move.succeeds("--cut-over", "--leave-out", "A b.by_key", "--leave-out", "public.cache");

        for (var query :
                List.of(
                        "SELECT rolpassword FROM pg_authid WHERE rolname = 'ann'",
                        "SELECT rolconfig FROM pg_roles WHERE rolname = 'ann'",
                        "SELECT has_table_privilege('ann', '\"it''s\"', 'select')",
                        "SELECT a::text FROM pg_database, unnest(datacl) a WHERE datname = 'whole'"
                                + " ORDER BY 1",
                        "SHOW search_path",
                        "SELECT sum + one() FROM total")) {
            assertThat(move.onTarget(query)).as(query).isEqualTo(move.onSource(query));
        }
        assertThat(move.onTarget("SELECT rolpassword IS NULL FROM pg_authid WHERE oid = 10"))
                .containsExactly("t");
        assertThat(
                        move.onTarget(
                                "INSERT INTO \"it's\" DEFAULT VALUES RETURNING id +"
                                        + " nextval('unused')"))
                .containsExactly("45");
        assertThat(move.onTarget("SELECT relname FROM pg_class WHERE relname ~ '^(cache|by_key)'"))
                .isEmpty();
    }

    @Test
    void aCutOverThatCannotBeMade_leavesTheSourceWritable_andAbortCleansUp() throws Exception {
        var move = new Move("refused", "CREATE TABLE log AS SELECT 1 AS n");
        move.succeeds();
        assertThatThrownBy(() -> move.onTarget("DELETE FROM log"))
                .hasMessageContaining("read-only");

        move.onSource("ALTER TABLE log ALTER n SET NOT NULL");
        assertThat(move.fails("--cut-over")).contains("has changed since the move began");
        move.onSource("ALTER TABLE log ALTER n DROP NOT NULL");
        // The cut-over spares the sessions with its own name, so this lock outlasts it.
        try (var writer =
                        connect(
                                "127.0.0.1:" + postgres.port(0),
                                "refused",
                                "&ApplicationName=mainstay+move-in");
                var statement = writer.createStatement()) {
            statement.execute("BEGIN; LOCK log IN ROW EXCLUSIVE MODE");
            assertThat(move.fails("--cut-over", "--max-pause", "1")).contains("takes writes again");
        }
        move.onSource("UPDATE log SET n = 2; SELECT pg_stat_force_next_flush()");
        assertThat(move.fails("--cut-over")).contains("public.log: has had updates or deletes");

        move.succeeds("--abort");
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
        assertThat(move.onTarget("DELETE FROM log RETURNING n")).containsExactly("1");
        assertThat(move.onTarget("SELECT subname FROM pg_subscription")).isEmpty();
    }

    @Test
    void aRowThatDiffers_failsTheMove_byItsTablesName() throws Exception {
        var move =
                new Move("differs", "CREATE TABLE a AS SELECT '' AS v; CREATE TABLE b AS TABLE a");
        move.succeeds();
        move.onTarget("BEGIN READ WRITE; UPDATE b SET v = NULL; COMMIT");

        assertThat(move.fails("--cut-over"))
                .contains("public.a: 1 rows, equal", "public.b: DIFFERENT");
        assertThat(move.onSource(LEFT_ON_SOURCE)).isEmpty();
    }

    /// The move of one database, which the constructor creates on the source.
    private static final class Move {
        private final String database;

        Move(String database, String schema) throws SQLException {
            this.database = database;
            query(postgres.port(0), "postgres", "CREATE DATABASE " + database);
            onSource(schema);
        }

        List<String> onSource(String sql) throws SQLException {
            return query(postgres.port(0), database, sql);
        }

        List<String> onTarget(String sql) throws SQLException {
            return query(cluster.sqlPort(0), database, sql);
        }

        String succeeds(String... options) throws IOException {
            return run(0, options);
        }

        String fails(String... options) throws IOException {
            return run(1, options);
        }

        private String run(int exit, String... options) throws IOException {
            var source = "postgresql://postgres@127.0.0.1:" + postgres.port(0) + "/" + database;
            var line =
                    new ArrayList<>(
                            List.of(PROGRAM.toAbsolutePath().toString(), "move-in", source));
            line.addAll(List.of("--to", "postgresql://postgres@" + nodes()));
            line.addAll(List.of(options));
            var ran = ExternalCommand.run(line, Map.of(), "", PATIENCE);
            var output = ran.out() + ran.err();
            assertThat(ran.exit()).as(output).isEqualTo(exit);
            return output;
        }
    }

    private static String nodes() {
        return IntStream.range(0, cluster.size())
                .mapToObj(node -> "127.0.0.1:" + cluster.sqlPort(node))
                .collect(Collectors.joining(","));
    }

    private static Connection connect(String hosts, String database, String options)
            throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/%s?user=postgres&preferQueryMode=simple%s"
                        .formatted(hosts, database, options));
    }

    /// Returns the first column of the first statement's rows, if it has any.
    private static List<String> query(int port, String database, String sql) throws SQLException {
        try (var connection =
                connect("127.0.0.1:" + port, database, "&options=-c+ha.route=leader")) {
            return query(connection, sql);
        }
    }

    private static List<String> query(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            var values = new ArrayList<String>();
            var rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    /// An application that lists the source and the nodes, and writes to whichever takes writes.
    private static final class Probe implements Runnable {
        private static final long PAUSE_NANOS = 20_000_000;

        final List<String> acknowledged = new CopyOnWriteArrayList<>();

        /// Read after the thread has ended.
        long gapMax;

        @Override
        public void run() {
            var hosts = "127.0.0.1:" + postgres.port(0) + "," + nodes();
            long last = System.nanoTime();
            while (!Thread.currentThread().isInterrupted()) {
                try (var session =
                        connect(hosts, "bank", "&targetServerType=primary&hostRecheckSeconds=0")) {
                    while (!Thread.currentThread().isInterrupted()) {
                        acknowledged.addAll(
                                query(session, "INSERT INTO probe DEFAULT VALUES RETURNING id"));
                        gapMax = Math.max(gapMax, System.nanoTime() - last);
                        last = System.nanoTime();
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                } catch (SQLException _) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }
}
