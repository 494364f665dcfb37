package dev.mainstay.jepsen.movein;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database of PostgreSQL 18 with each newer kind of object moves in and out again. Its dump must
/// be the same at every station, and so must its answers.
@Tag("blackbox")
@Tag("long")
@Tag("postgres18")
class Postgres18MoveTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Path MAINSTAY =
            Path.of(System.getProperty("mainstay.home", ""), "bin/mainstay").toAbsolutePath();
    private static final String DATABASE = "clinic";

    /// Reads what a dump does not hold: views, generated columns, and the effects of routines.
    private static final String QUESTIONS =
            """
            SELECT number, mass_index, initial, sound FROM patient ORDER BY 1;
            SELECT id, size FROM note ORDER BY 1;
            SELECT tableoid::regclass, id, minutes FROM visit ORDER BY id;
            SELECT * FROM reports.drugs ORDER BY number, hour;
            SELECT * FROM reports.charts ORDER BY number;
            SELECT * FROM reports.towns ORDER BY town;
            SELECT * FROM reports.similar_names ORDER BY number, ward;
            SELECT * FROM reports.similar_scans ORDER BY id;
            SELECT count(*) FROM patient WHERE casefold(name) = 'strasse 7';
            SELECT id FROM scan ORDER BY whole <-> '[8.2,1,0]' LIMIT 1;
            SELECT conname FROM pg_constraint WHERE connamespace = 'public'::regnamespace
                AND contype = 'f' ORDER BY 1;
            BEGIN;
            SELECT take('salt'), drugs();
            SELECT * FROM count_stock('[{"drug": "salt", "boxes": -1}, {"drug": "tea", "boxes": 1}]')
                ORDER BY 1, 2;
            CALL discount(1);
            SELECT * FROM invoice ORDER BY id;
            ROLLBACK;
            """;

    /// One transaction of the application, in which `$N` stands for its number.
    private static final String WRITES =
            """
            INSERT INTO patient (name, zip, height, weight, chart)
                VALUES ('Gauß $N', '9', 1.8, 80, '{"blood": "0"}');
            UPDATE patient SET weight = 60 + $N % 9 WHERE number = 1;
            WITH added AS (INSERT INTO visit (site, room, slot, patient)
                VALUES (1 + $N % 4, 2, int4range($N, $N + 1), 1) RETURNING id, site)
            INSERT INTO invoice (visit, site, amount) SELECT id, site, 20 FROM added;
            UPDATE invoice SET amount = $N WHERE id = 2;
            INSERT INTO bed VALUES (2 + $N, '[2020-01-01,2021-01-01)', 'north'),
                (2 + $N, '[2021-01-01,)', 'north');
            UPDATE bed SET ward = 'south', open = '[2022-01-01,)'
                WHERE id = 1 + $N AND id > 2 AND upper_inf(open);
            DELETE FROM bed WHERE id = $N AND id > 2 AND NOT upper_inf(open);
            UPDATE shift SET hours = tsrange(lower(hours), upper(hours) + '1 s');
            UPDATE stay SET nights = nights + 1;
            UPDATE draft SET body = 'ü' || $N;
            UPDATE scan SET half = ARRAY[1, 2, $N % 9], sparse = '{2:1}/5' WHERE id = 6 + $N % 9
            """;

    @SuppressWarnings("NullAway.Init")
    private PostgresServers postgres;

    @SuppressWarnings("NullAway.Init")
    private MainstayCluster cluster;

    private int source;
    private int target;

    @BeforeEach
    void start() throws IOException {
        postgres = PostgresServers.start18(0, "wal_level=logical");
        cluster =
                MainstayCluster.start(
                        1, "ha.disk_stall_timeout=20s", "cluster.initial_postgres_version=18");
        source = postgres.port(0);
        target = cluster.sqlPort(0);
        load(source, schema());
    }

    @AfterEach
    void stop() throws IOException {
        try (var _ = postgres) {
            cluster.close();
        }
    }

    @Test
    void byADump_theDatabaseMovesInAndOutUnchanged(@TempDir Path folder) throws IOException {
        loadRoles(target, roles(source));
        load(target, dump(source));
        assertEqualsSource(target);

        var archive = folder.resolve("clinic.dump").toString();
        run(source, "", "pg_dump", "-Fc", "--statistics", "-f", archive, DATABASE);
        sql(target, "postgres", "DROP DATABASE " + DATABASE);
        run(target, "", "createdb", DATABASE);
        run(target, "", "pg_restore", "--single-transaction", "-d", DATABASE, archive);
        assertEqualsSource(target);
        assertMovesOut();
    }

    @Test
    void byMoveIn_underWrites_theDatabaseMovesInAndOutUnchanged() throws Exception {
        var commits = new AtomicInteger();
        var writer = new FutureTask<>(() -> writeUntilClosed(commits));
        Thread.ofPlatform().daemon().start(writer);
        assertThat(moveIn(DATABASE)).contains("The target keeps following");
        int before = commits.get();
        Await.until(
                "writes after the copy",
                PATIENCE,
                () -> writer.isDone() || commits.get() > before + 3);
        if (writer.isDone()) {
            throw writer.get();
        }

        assertThat(moveIn(DATABASE, "--cut-over"))
                .contains("All checksums agree")
                .doesNotContain("left out");

        assertThat(writer.get().getSQLState()).matches("57P01|25006|08...");
        sql(
                source,
                "postgres",
                "ALTER DATABASE clinic ALLOW_CONNECTIONS true; ALTER DATABASE clinic RESET ALL");
        assertThat(sql(target, DATABASE, "SHOW ha.postgres_version")).isEqualTo("18\n");
        assertEqualsSource(target);
        assertMovesOut();
    }

    @Test
    void theSchemaAsItWasWritten_isDumpedAsByPostgres() throws IOException {
        load(target, schema());

        assertThat(comparable(dump(target, "--schema-only")))
                .isEqualTo(comparable(dump(source, "--schema-only")));
        assertThat(sql(target, DATABASE, QUESTIONS)).isEqualTo(sql(source, DATABASE, QUESTIONS));
    }

    @Test
    void moveIn_keepsTheOrderAndTheCaseOfABuiltinLocale() throws IOException {
        sql(
                source,
                "postgres",
                "CREATE DATABASE fast TEMPLATE template0 LOCALE_PROVIDER builtin BUILTIN_LOCALE"
                        + " 'PG_UNICODE_FAST'");
        sql(
                source,
                "fast",
                """
                CREATE TABLE words (w text PRIMARY KEY, loud text GENERATED ALWAYS AS (upper(w)) STORED);
                INSERT INTO words VALUES ('aß'), ('B')
                """);

        assertThat(moveIn("fast", "--cut-over")).contains("All checksums agree");

        assertThat(sql(target, "fast", "SELECT loud FROM words ORDER BY w")).isEqualTo("B\nASS\n");
        assertThat(run(target, "", "pg_dump", "--create", "fast"))
                .contains(
                        "LOCALE_PROVIDER = builtin LOCALE = 'C.UTF-8' BUILTIN_LOCALE ="
                                + " 'PG_UNICODE_FAST'");
    }

    /// Returns the error that has ended the writes.
    private SQLException writeUntilClosed(AtomicInteger commits) throws InterruptedException {
        var url =
                "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres&preferQueryMode=simple"
                        .formatted(source, DATABASE);
        try (var session = DriverManager.getConnection(url);
                var statement = session.createStatement()) {
            while (true) {
                statement.execute(WRITES.replace("$N", Integer.toString(commits.get() + 1)));
                commits.incrementAndGet();
                Thread.sleep(100);
            }
        } catch (SQLException e) {
            return e;
        }
    }

    private void assertMovesOut() throws IOException {
        try (var next = PostgresServers.start18(0, "wal_level=logical")) {
            loadRoles(next.port(0), roles(target));
            load(next.port(0), dump(target));
            assertEqualsSource(next.port(0));
        }
    }

    private void assertEqualsSource(int port) throws IOException {
        assertThat(comparable(roles(port))).isEqualTo(comparable(roles(source)));
        assertThat(comparable(dump(port))).isEqualTo(comparable(dump(source)));
        assertThat(sql(port, DATABASE, QUESTIONS)).isEqualTo(sql(source, DATABASE, QUESTIONS));
    }

    /// Leaves out the server's version, and sorts the rows of each table.
    private static String comparable(String dump) {
        var lines = new ArrayList<>(dump.lines().toList());
        lines.removeIf(line -> line.startsWith("-- Dumped from database version"));
        int firstRow = 0;
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("COPY ")) {
                firstRow = i + 1;
            } else if (lines.get(i).equals("\\.")) {
                lines.subList(firstRow, i).sort(null);
            }
        }
        return String.join("\n", lines);
    }

    private static String schema() throws IOException {
        try (var file = Postgres18MoveTest.class.getResourceAsStream("/migration/postgres18.sql")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), UTF_8);
        }
    }

    /// Connects to the moved database, since `move-in` sets the version only there.
    private static String roles(int port) throws IOException {
        return run(port, "", "pg_dumpall", "--roles-only", "--restrict-key=k", "-l", DATABASE);
    }

    private static String dump(int port, String... options) throws IOException {
        var arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--restrict-key=k", DATABASE));
        return run(port, "", "pg_dump", arguments.toArray(String[]::new));
    }

    private static void loadRoles(int port, String script) throws IOException {
        sql(port, "postgres", script.replace("CREATE ROLE postgres;\n", ""));
    }

    private static void load(int port, String script) throws IOException {
        run(port, "", "createdb", DATABASE);
        sql(port, DATABASE, script);
    }

    private static String sql(int port, String database, String script) throws IOException {
        return run(port, script, "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", database);
    }

    private String moveIn(String database, String... options) throws IOException {
        var server = "postgresql://postgres@127.0.0.1:";
        var line =
                new ArrayList<>(
                        List.of(MAINSTAY.toString(), "move-in", server + source + "/" + database));
        line.addAll(List.of("--to", server + target));
        line.addAll(List.of(options));
        var path = PostgresServers.programs18() + File.pathSeparator + System.getenv("PATH");
        var ran = ExternalCommand.run(line, Map.of("PATH", path), "", PATIENCE);
        assertThat(ran.exit()).as(ran.out() + ran.err()).isZero();
        return ran.out() + ran.err();
    }

    /// Runs a program of PostgreSQL 18, which must neither fail nor warn, and returns its output.
    private static String run(int port, String input, String program, String... arguments)
            throws IOException {
        var line =
                new ArrayList<>(List.of(PostgresServers.programs18().resolve(program).toString()));
        line.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres"));
        line.addAll(List.of(arguments));
        var ran = ExternalCommand.run(line, Map.of("PGCLIENTENCODING", "UTF8"), input, PATIENCE);
        assertThat(ran.exit()).as(ran.err()).isZero();
        assertThat(ran.err()).doesNotContainIgnoringCase("warning");
        return new String(ran.out().getBytes(ISO_8859_1), UTF_8);
    }
}
