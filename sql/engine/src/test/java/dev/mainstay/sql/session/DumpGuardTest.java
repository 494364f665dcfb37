package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.formats.OldData;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What fails a dump because the catalogs of PostgreSQL 15 cannot hold it, and what does not.
public class DumpGuardTest {
    private static final String DEFAULT_GRANTS =
            "SELECT oid, tableoid, defaclrole, 1 FROM pg_default_acl";
    private static final String MEMBERSHIPS =
            "SELECT ur.rolname AS role, um.rolname AS member, 1 FROM pg_authid ur, pg_authid um";

    public static final String TABLES =
            "SELECT c.tableoid, c.oid, c.relname, c.relnamespace, c.relkind, c.reltype, 1"
                    + " FROM pg_class c";
    private static final String TABLES_OF_18 = TABLES.replace(" 1 ", " 0 AS relallfrozen ");
    private static final String VALID_INDEXES =
            "select string_agg(relname, ',' order by relname) from pg_index join pg_class c"
                    + " on c.oid = indexrelid where indisvalid and indexrelid >= 16384";

    private static final String TABLE =
            "create role app; create table t (id int generated always as identity) partition by"
                    + " hash (id);";

    /// A function that claims to be immutable, and folds the case once the table `folds` has a row.
    private static final String FUNCTION =
            """
            create table folds ();
            create function f(text) returns text immutable
            return case when exists (table folds) then lower($1) else $1 end;
            """;

    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    private String ask(String sql) {
        var client = new TextClient();
        try (var session = server.open(client)) {
            var answer = client.ask(session, sql);
            assertThat(answer).doesNotContain("!");
            return answer;
        }
    }

    /// Sends queries in one transaction, and returns the first error, or "" if there is none.
    private String errorOf(String version, String... queries) {
        var client = new TextClient();
        try (var session = server.open(client)) {
            session.settings().setDefault("ha.postgres_version", version);
            client.ask(session, "begin isolation level repeatable read; select 1");
            return Stream.of(queries)
                    .map(query -> client.ask(session, query))
                    .filter(answer -> answer.startsWith("!"))
                    .findFirst()
                    .orElse("");
        }
    }

    /// Returns the query by which pg_dump asks for the columns of a table.
    private String columnsOf(String table) {
        var oid = ask("select '" + table + "'::regclass::oid").lines().findFirst().orElseThrow();
        return "SELECT\na.attrelid,\na.attnum,\n1 FROM unnest('{%s}'::pg_catalog.oid[]) AS src(tbloid), pg_attribute a LIMIT 0"
                .formatted(oid);
    }

    /// Returns the error of pg_dump 15 for a table.
    private String dumpError(String table) {
        return errorOf("15", TABLES, DEFAULT_GRANTS, columnsOf(table));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grant all on t to app; revoke delete on t from app",
                "grant select, insert, update, delete, truncate, references, trigger on t to app",
                "revoke all on t from postgres",
                "grant all on t to app; revoke maintain on t from app; grant all on t to app",
                "alter default privileges grant all on tables to app",
                "alter table t add a int constraint chosen not null, add v tsvector",
                "create table other (); grant maintain on other to app"
            })
    void whatPostgres15CanSay_isDumped(String statement) {
        ask(TABLE + statement);
        assertThat(dumpError("t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grant select, maintain on t to app",
                "grant all on t to app; revoke maintain on t from app",
                "revoke maintain on t from postgres",
                "alter table t add v tsvector; alter database postgres set ha.stemmer_version ="
                        + " 'both'",
                "grant maintain on pg_class to app",
                "set ha.postgres_version = 18; grant all on t to app; revoke delete on t from app",
                "set ha.ddl_rules = 17; grant select, insert, update, delete, truncate, references,"
                        + " trigger on t to app",
                "set ha.ddl_rules = 17; grant all on t to app; revoke delete on t from app",
                "alter default privileges grant maintain on tables to app",
                "alter default privileges grant select on large objects to app",
                "set ha.ddl_rules = 17; alter table t alter id set generated always",
                "alter table t add v tsvector; alter database postgres set ha.stemmer_version = 18"
            })
    void whatOnlyANewerProgramKeeps_failsTheOlderOnes(String statement) {
        ask(TABLE + statement);
        assertThat(dumpError("t")).startsWith("! 0A000");

        assertThat(errorOf("15", TABLES_OF_18, DEFAULT_GRANTS, columnsOf("t"))).isEmpty();
    }

    @Test
    void theShapeOf15_showsMaintain_onlyIfAGrantNamesIt() {
        var acl = "select relacl[2] from pg_class where relname = 't'";
        ask("create role app; create table t (); grant all on t to app");
        assertThat(ask(acl)).startsWith("app=arwdDxt/postgres");
        ask("revoke delete on t from app");
        assertThat(ask(acl)).startsWith("app=arwDxt/postgres");
        ask("revoke all on t from app; grant select, maintain on t to app");
        assertThat(ask(acl)).startsWith("app=rm/postgres");
    }

    @Test
    void pgDump_seesEveryMaintain_untilItsTransactionEnds() {
        ask(
                "create role app; create table t (); grant all on t to app; alter default"
                        + " privileges grant all on tables to app");
        var tables =
                "SELECT c.tableoid, c.oid, c.relname, c.relnamespace, c.relkind, c.reltype,"
                        + " c.relacl, acldefault('r', relowner) FROM pg_class c";
        var shown = "{postgres=arwdDxt/postgres,app=arwdDxt/postgres}";
        var dumped = shown.replace("t/", "tm/");
        var client = new TextClient();
        try (var session = server.open(client)) {
            assertThat(client.ask(session, "select relacl from pg_class")).contains(shown);
            client.ask(session, "begin");
            assertThat(client.ask(session, tables)).contains(dumped).doesNotContain("Dxt/");
            assertThat(client.ask(session, "select defaclacl from pg_default_acl"))
                    .contains(dumped);
            assertThat(ask("select relacl from pg_class")).contains(shown);
            client.ask(session, "commit");
            assertThat(client.ask(session, "select defaclacl from pg_default_acl")).contains(shown);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "18"})
    void anIndexThatAwaitsReindex_isDumped_andItsRowsCanBeUpdated(String version) {
        ask(FUNCTION + "create table t (s text, n int); insert into t values ('a'), ('A')");
        ask("create unique index kept on t (f(s)); alter table t add exclude (f(s) with =)");
        ask("insert into folds default values");
        new OldData(server).invalidateIndexes();
        assertThat(ask("update t set n = 1")).contains("UPDATE 2");
        assertThat(ask("insert into t values ('a') on conflict (f(s)) do nothing"))
                .contains("INSERT 0 0");
        var valid = "select count(*) from pg_index where indisvalid and indexrelid >= 16384";
        var client = new TextClient();
        try (var session = server.open(client)) {
            session.settings().setDefault("ha.postgres_version", version);
            assertThat(client.ask(session, "insert into t values ('A')")).contains("23505");
            assertThat(client.ask(session, "reindex index concurrently kept")).contains("23505");
            assertThat(client.ask(session, valid)).startsWith("0");
            client.ask(session, "begin");
            client.ask(session, TABLES);
            // The leftover of the REINDEX is the third index.
            assertThat(client.ask(session, valid)).startsWith("2");
            assertThat(ask(valid)).startsWith("0");
            client.ask(session, "commit");
        }
        ask("drop index kept_ccnew; delete from t where s = 'A'; reindex table t");
        assertThat(ask(valid)).startsWith("2");
    }

    @Test
    void anIndexWhoseRebuildFailedInFormat3_isDumped_butNoUnfinishedOne() {
        ask(FUNCTION + "create table t (s text); insert into t values ('a'), ('A')");
        ask("create unique index kept on t (f(s))");
        ask("insert into folds default values");
        new OldData(server).invalidateIndexes();
        try (var dump = server.connect()) {
            assertThat(dump.ask("create unique index concurrently failed on t (lower(s))"))
                    .contains("23505");
            new OldData(server).changeIndexes(index -> index.withAwaitsReindex(false));
            new OldData(server).dropEntryRecords();
            assertThat(dump.ask(VALID_INDEXES)).doesNotContain("kept");
            dump.ask("begin");
            dump.ask(TABLES);
            assertThat(dump.ask(VALID_INDEXES)).contains("kept").doesNotContain("failed");
        }
    }

    @Test
    void anIndexThatIsRebuiltAfterTheSnapshot_isDumped() {
        ask("create table t (s text); create index a on t (s); create index b on t (lower(s))");
        try (var dump = server.connect()) {
            dump.ask("begin isolation level repeatable read read only");
            dump.ask(TABLES);
            ask("reindex index a");
            ask("reindex index concurrently b");
            dump.ask("lock table t in access share mode");
            assertThat(dump.ask(VALID_INDEXES)).startsWith("a,b");
        }
    }

    @Test
    void newerReplicationOptions_failTheDump() {
        var queries =
                List.of(
                        "SELECT p.tableoid, p.oid, p.pubname, 1 FROM pg_publication p",
                        "SELECT s.tableoid, s.oid, s.subname,\n1 FROM pg_subscription s");
        ask(
                "create publication p; create subscription s connection '' publication p with"
                        + " (connect = false)");
        queries.forEach(this::ask);

        ask(
                "alter publication p set (publish_generated_columns = stored); alter subscription s"
                        + " set (origin = none)");
        var client = new TextClient();
        try (var session = server.open(client)) {
            queries.forEach(query -> assertThat(client.ask(session, query)).contains("! 0A000"));
        }
    }

    @Test
    void aMembership_failsTheDump_ifItsOptionsAreNotTheDefaults() {
        var drg =
                "SELECT m.rolname AS \"Role name\", CASE WHEN m.rolinherit THEN 'INHERIT' END FROM"
                        + " pg_roles m";
        ask(
                "create role a; create role b; create role c; grant a to b with inherit true; grant"
                        + " a to c with admin option");
        assertThat(errorOf("15", MEMBERSHIPS, drg)).isEmpty();

        for (var options :
                List.of("with set false", "with inherit false", "with inherit true granted by c")) {
            ask("revoke a from b; grant a to b; grant a to b " + options);
            assertThat(errorOf("15", MEMBERSHIPS)).startsWith("! 0A000").contains("GRANT a TO b");
            assertThat(errorOf("15", drg)).startsWith("! 0A000");
            assertThat(errorOf("18", MEMBERSHIPS)).isEmpty();
        }
    }

    @Test
    void aTemporalKey_failsADumpOfItsTable_inTheShapeOf15() {
        ask("create table t (k int4range, r int4range, unique (k, r without overlaps))");
        assertThat(dumpError("t"))
                .startsWith("! 0A000")
                .contains("temporal key t_k_r_key of table t");
        assertThat(errorOf("18", columnsOf("t"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter table t add a int constraint chosen not null; alter database postgres set"
                        + " ha.postgres_version = 18",
                "create domain d int constraint chosen not null; alter database postgres set"
                        + " ha.ddl_rules = 18",
                "comment on constraint t_id_not_null on t is 'needed'",
                "set ha.postgres_version = 18; revoke select on pg_stat_io from public",
                "set ha.ddl_rules = 18; create constraint trigger late after update on t deferrable"
                        + " for each row execute function suppress_redundant_updates_trigger()"
            })
    void whatOnlyTheShapeOf18Shows_failsEveryProgram(String statement) {
        ask(TABLE + statement);
        assertThat(errorOf("15", TABLES_OF_18, DEFAULT_GRANTS, columnsOf("t")))
                .startsWith("! 0A000");
        assertThat(errorOf("18", TABLES_OF_18, DEFAULT_GRANTS, columnsOf("t"))).isEmpty();
    }

    @Test
    void newerColumns_failADump() {
        ask(
                "create table t (a int not null, s int generated always as (a) stored); create"
                        + " table child () inherits (t); alter table t rename a to b");

        assertThat(dumpError("child")).doesNotContain("!");

        ask("alter table child alter s set expression as (-b)");
        assertThat(dumpError("child")).contains("! 0A000", "inherited column s of table child");
        ask(
                "alter table child add v int generated always as (b); alter table t alter s set"
                        + " expression as (b)");
        assertThat(dumpError("child")).contains("! 0A000", "virtual generated column v");
        ask("alter table child drop v, add n int, add not null n not valid");
        assertThat(dumpError("child")).contains("! 0A000", "NOT NULL NOT VALID on column n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "18"})
    void aDump_failsWhereItWouldLoseThePrivilegeHistory(String version) {
        var privileges =
                "SELECT objoid, classoid, objsubid, privtype, initprivs FROM pg_init_privs";
        ask(TABLE + "create table other (); grant all on t, other to app");
        ask("grant history on t to app");

        assertThat(errorOf(version, columnsOf("t"), privileges))
                .startsWith("! 0A000 a dump cannot hold the privilege HISTORY");
        assertThat(errorOf(version, columnsOf("other"), privileges)).isEmpty();
        assertThat(errorOf(version, columnsOf("t"))).isEmpty();
        assertThat(errorOf(version, "set ha.dump_without_history = on", columnsOf("t"), privileges))
                .isEmpty();

        ask("alter default privileges grant history on tables to app");
        assertThat(errorOf(version, columnsOf("other"), privileges)).startsWith("! 0A000");
    }
}
