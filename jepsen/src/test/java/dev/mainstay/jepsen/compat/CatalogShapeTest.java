package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/// Compares the catalogs at `ha.postgres_version = 18` with those of PostgreSQL 18, through the
/// programs of that version.
@Tag("blackbox")
@Tag("long")
@Tag("postgres18")
@EnabledIfEnvironmentVariable(named = "PG18_BIN", matches = ".+")
class CatalogShapeTest {

    /// Our `information_schema` has the base types of PostgreSQL's domains.
    private static final String COLUMNS =
            """
            select c.oid::regclass::text, relkind, relnatts, attnum, attname, attnotnull,
                format_type(coalesce(nullif(typbasetype, 0), atttypid), null)
            from pg_class c join pg_attribute on attrelid = c.oid join pg_type t on t.oid = atttypid
            where relnamespace in (11, 'information_schema'::regnamespace)
                and relkind in ('r', 'v') and attnum > 0
            order by c.oid::regclass::text collate "C", attnum
            """;

    private static final String SCHEMA =
            """
            create role app;
            grant pg_monitor to app with inherit false;
            create table t (id int generated always as identity primary key, "json" jsonb,
                "system_user" text check ("system_user" <> ''), a int not null, b int);
            alter table t alter a set statistics 50;
            create index on t (("json" ->> 'a')) include ("system_user");
            create view swapped as select a as b, b as a, "system_user" from t order by t.a;
            create view sizes as select relname, relallfrozen from pg_class;
            create collation german (provider = icu, locale = 'de');
            create statistics s on a, b from t;
            grant all on t, swapped to app;
            revoke delete on swapped from app, postgres;
            insert into t (a) values (1);
            """;

    private static MainstayCluster cluster;
    private static PostgresServers postgres;

    @BeforeAll
    static void start() throws IOException {
        cluster = MainstayCluster.startCalm(1);
        postgres = PostgresServers.start18(0);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        postgres.close();
    }

    @Test
    void allCatalogs_haveTheSameColumns_andCanBeRead() throws IOException {
        var ours = run(cluster.sqlPort(0), COLUMNS, "psql", "-XAt");

        assertThat(ours).isEqualTo(run(postgres.port(0), COLUMNS, "psql", "-XAt"));
        var scans = new StringBuilder();
        ours.stream()
                .map(line -> line.substring(0, line.indexOf('|')))
                .distinct()
                .forEach(name -> scans.append("select count(r::text) from " + name + " r;\n"));
        assertThat(run(cluster.sqlPort(0), scans.toString(), "psql", "-XAt", "-vON_ERROR_STOP=1"))
                .hasSizeGreaterThan(200);
    }

    @Test
    void aDump_isThatOfPostgres() throws IOException {
        var dumps = new ArrayList<List<String>>();
        for (int port : List.of(cluster.sqlPort(0), postgres.port(0))) {
            run(port, SCHEMA, "psql", "-X", "-vON_ERROR_STOP=1");
            var dump = new ArrayList<>(run(port, "", "pg_dump"));
            dump.addAll(run(port, "", "pg_dumpall", "--roles-only"));
            dump.removeIf(line -> line.matches("-- Dumped from.*|\\\\(un)?restrict .*"));
            dumps.add(dump);
        }

        assertThat(dumps.getFirst()).isEqualTo(dumps.getLast());
    }

    private static List<String> run(int port, String input, String program, String... options)
            throws IOException {
        var line = new ArrayList<String>();
        line.add(PostgresServers.programs18().resolve(program).toString());
        line.addAll(List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres"));
        line.addAll(List.of(options));
        var environment = Map.of("PGOPTIONS", "-c ha.postgres_version=18");
        var ran = ExternalCommand.run(line, environment, input, Duration.ofMinutes(2));
        assertThat(ran.succeeded()).as(ran.err()).isTrue();
        return ran.out().lines().toList();
    }
}
