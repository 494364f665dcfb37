package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/// Stores [ExtremeLiterals] in every type of the catalog that accepts them, and passes them through
/// everything that reads values. No node may end, and no value may change.
final class ExtremeValues {

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final List<String> METHODS = List.of("btree", "hash", "gin", "gist", "brin");

    /// The interpreter has the largest frames.
    private static final Map<String, String> INTERPRETED =
            Map.of(
                    "MAINSTAY_JAVA_OPTS",
                    "-XX:TieredStopAtLevel=1 -XX:CompileCommand=quiet"
                            + " -XX:CompileCommand=exclude,dev.mainstay.sql.*::*");

    private static final String SCHEMA =
            """
            create extension citext; create extension hstore;
            create type label as enum ('', 't');
            create domain document as jsonb check (value <> 'null');
            create type mixed as (t text, d document, p jsonpath);
            create type words as range (subtype = text, collation = "C");
            create unlogged table literals (id serial, literal text)\
            """;

    /// The types whose values can be stored. Arrays are tested with their elements.
    private static final String TYPES =
            """
            select typname from pg_type
            where typtype in ('b', 'd', 'e', 'r', 'm') and typarray <> 0 and typcategory <> 'G'
              and typname not in ('xml', 'gtsvector', 'ghstore') or typname = 'mixed' order by 1\
            """;

    private final MainstayCluster cluster;
    private final Random random;
    private final boolean isLong;
    private List<String> types = List.of();

    /// @param isLong true for every type in every kind of index, longer values, and a restart into
    ///   the interpreter
    ExtremeValues(MainstayCluster cluster, long seed, boolean isLong) {
        this.cluster = cluster;
        this.random = new Random(seed);
        this.isLong = isLong;
    }

    void run() throws IOException, SQLException {
        var pids = pids();
        run(
                "postgres",
                "create database extremes",
                "create database restored",
                "alter system set autovacuum_naptime = 1");
        List<String> digests;
        try (var session = connect("extremes")) {
            Queries.rows(session, SCHEMA);
            types = Queries.rows(session, TYPES);
            store(session);
            digests = digests(session);
            assertThat(digests.stream().filter(digest -> rows(digest) == 0))
                    .as("types without a literal")
                    .isEmpty();
            decode(session, digests.stream().mapToInt(ExtremeValues::rows).sum());
            analyze(session);
            Queries.rows(
                    session, "set min_parallel_table_scan_size = 0; set ha.parallel_nodes = on");
            assertThat(digests(session)).isEqualTo(digests);
        }
        dumpAndRestore();
        assertThat(pids()).isEqualTo(pids);
        restart();
        pids = pids();
        for (var database : List.of("extremes", "restored")) {
            try (var session = connect(database)) {
                assertThat(digests(session)).as(database).isEqualTo(digests);
                Queries.rows(session, forEachType("delete from \"t_%s\"", ";"));
            }
        }
        run(
                "postgres",
                "drop database extremes with (force)",
                "drop database restored with (force)",
                "alter system reset autovacuum_naptime");
        assertThat(pids()).isEqualTo(pids);
    }

    private void store(Connection session) throws SQLException {
        try (var insert =
                session.prepareStatement("insert into literals (literal) select unnest(?)")) {
            var literals = ExtremeLiterals.draw(random, isLong ? 140_000 : 9_000);
            insert.setArray(1, session.createArrayOf("text", literals.toArray()));
            insert.execute();
        }
        Queries.rows(
                session,
                forEachType(
                        "create table \"t_%s\" (id int, v \"%<s\", a \"%<s\"[]) with"
                                + " (autovacuum_analyze_threshold = 0)",
                        ";"));
        Queries.rows(
                session, "select pg_create_logical_replication_slot('extremes', 'test_decoding')");
        for (var type : types) {
            // An array of vectors would be taken for one vector of two dimensions.
            Queries.rows(
                    session,
                    fill(type, type.matches("(int2|oid)vector") ? "null" : "array[v, null]"));
            var methods = new ArrayList<>(METHODS);
            Collections.shuffle(methods, random);
            for (var method : methods) {
                if (index(session, type, method) && !isLong) {
                    break;
                }
            }
        }
        Queries.rows(session, "drop table literals");
    }

    /// Returns a block that inserts each literal which the type accepts.
    private static String fill(String type, String array) {
        return """
        do $$ declare r record; v "%1$s"; begin
          for r in select * from literals order by id loop
            begin v := r.literal::"%1$s";
            exception when data_exception or syntax_error_or_access_rule_violation
              or program_limit_exceeded or invalid_schema_name
              or feature_not_supported then continue;
            when internal_error then
              -- PostgreSQL 15 has no other SQLSTATE for a wrong hstore.
              if '%1$s' = 'hstore' then continue; end if;
              raise;
            end;
            insert into "t_%1$s" values (r.id, v, %2$s);
          end loop;
        end $$\
        """
                .formatted(type, array);
    }

    /// Returns false if the type has no operator class for the method.
    private static boolean index(Connection session, String type, String method)
            throws SQLException {
        try {
            Queries.rows(session, "create index on \"t_%s\" using %s (v)".formatted(type, method));
            return true;
        } catch (SQLException e) {
            assertThat(e.getSQLState()).as("%s of %s: %s", method, type, e).isIn("42704", "0A000");
            return false;
        }
    }

    /// Returns the type, the number of rows and a checksum of each table.
    private List<String> digests(Connection session) throws SQLException {
        var digest = "select '%s', count(*), sum(hashtext(concat(id, v, a))) from \"t_%<s\"";
        return Queries.rows(session, forEachType(digest, " union all ") + " order by 1");
    }

    private static int rows(String digest) {
        return Integer.parseInt(digest.split("\\|", -1)[1]);
    }

    private static void decode(Connection session, int rows) throws SQLException {
        var inserts =
                "select count(*) from pg_logical_slot_get_changes('extremes', null, null) where"
                        + " data like 'table public.t\\_%: INSERT:%'";
        assertThat(Queries.rows(session, inserts)).containsExactly(Integer.toString(rows));
        Queries.rows(session, "select pg_drop_replication_slot('extremes')");
    }

    private static void analyze(Connection session) throws SQLException {
        var waiting =
                "select relname from pg_stat_user_tables where schemaname = 'public' and"
                        + " last_autoanalyze is null";
        Await.until("every table is analyzed", PATIENCE, () -> isEmpty(session, waiting));
        Queries.rows(session, "analyze");
        assertThat(
                        Queries.rows(
                                session,
                                "select s::text from pg_stats s where tablename = 't_jsonb'"))
                .hasSize(3);
    }

    private static boolean isEmpty(Connection session, String query) {
        try {
            return Queries.rows(session, query).isEmpty();
        } catch (SQLException e) {
            throw new AssertionError(query, e);
        }
    }

    private void dumpAndRestore() throws IOException {
        var line =
                "set -o pipefail; pg_dump %s extremes | psql -X -f - %<s restored"
                        .formatted(
                                "-h 127.0.0.1 -U postgres -p "
                                        + cluster.sqlPort(cluster.awaitLeader()));
        var ran = ExternalCommand.run(List.of("bash", "-c", line), PATIENCE);
        assertThat(ran.err()).isEmpty();
        assertThat(ran.exit()).isZero();
    }

    private void restart() throws IOException {
        for (int node = 0; node < cluster.size(); node++) {
            cluster.kill(node);
            cluster.restartWith(node, isLong ? INTERPRETED : Map.of());
        }
        // A restarted node refuses sessions until it has caught up.
        for (int node = 0; node < cluster.size(); node++) {
            int port = cluster.sqlPort(node);
            Queries.eventually(PATIENCE, () -> Queries.rows(port, "select 1"));
        }
    }

    private List<Long> pids() {
        return IntStream.range(0, cluster.size())
                .mapToObj(node -> cluster.process(node).pid())
                .toList();
    }

    private String forEachType(String sql, String separator) {
        return String.join(separator, types.stream().map(type -> sql.formatted(type)).toList());
    }

    private void run(String database, String... statements) throws SQLException {
        try (var session = connect(database)) {
            for (var statement : statements) {
                Queries.rows(session, statement);
            }
        }
    }

    private Connection connect(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres"
                        .formatted(cluster.sqlPort(cluster.awaitLeader()), database));
    }
}
