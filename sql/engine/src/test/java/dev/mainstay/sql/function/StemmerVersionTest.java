package dev.mainstay.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.client.Login;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which databases have the stemmers of PostgreSQL 18.
class StemmerVersionTest {

    private static final String STEMS =
            "select to_tsquery('english', 'added'), current_setting('ha.stemmer_version')";

    /// "added notes" with the stems of 15 and of 18, and "notes".
    private static final String VECTORS = "ad:1 note:2\nadd:1 note:2\nnote:1\n";

    private static final String PREAMBLE_OF_15 =
            "set client_encoding = utf8; set standard_conforming_strings = on; set xmloption ="
                    + " content;";

    private static final String PREAMBLE_OF_18 = "set transaction_timeout = 0;" + PREAMBLE_OF_15;

    private static final String FUNCTION =
            "create function stems(text) returns tsvector immutable return to_tsvector('english',"
                    + " $1);";

    private TextClient client = new TextClient();
    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    private String ask(String database, String sql) {
        client = new TextClient();
        client.copyData = new ByteArrayInputStream(VECTORS.getBytes(UTF_8))::read;
        var session = server.sessions().open(new Login("postgres", true, database), client);
        try {
            return client.ask(session, sql);
        } finally {
            session.close();
        }
    }

    private void run(String... statements) {
        for (var sql : statements) {
            assertThat(ask("postgres", sql)).doesNotContain("! ");
        }
    }

    @Test
    void anEmptyDatabase_followsItsVersion_andThenKeepsItsStems_alsoInACopy() {
        run("create database a");
        assertThat(ask("a", "set ha.postgres_version = 18; " + STEMS)).contains("'ad'|15");
        run("alter database a set ha.postgres_version = 18");
        assertThat(ask("a", "create table t (v tsvector); " + STEMS)).contains("'add'|18");
        run("alter database a reset all", "create database b template a");
        assertThat(ask("b", STEMS)).contains("'add'|18");
        run("alter system set ha.postgres_version = 18", "create database c");
        assertThat(ask("c", STEMS)).contains("'add'|18");
    }

    @Test
    void aDatabaseWithTables_changesItsStemsOnlyOnRequest_andShowsThemToADump() {
        run("create table t (v tsvector)", "alter database postgres set ha.postgres_version = 18");
        assertThat(ask("postgres", STEMS)).contains("'ad'|15");
        assertThat(ask("postgres", "table pg_db_role_setting")).contains("ha.stemmer_version=15");
        assertThat(ask("postgres", "set ha.stemmer_version = 18")).startsWith("! 55P02");
        assertThat(ask("postgres", "alter database postgres set ha.stemmer_version = 17"))
                .startsWith("! 22023");
        run("alter database postgres set ha.stemmer_version = 18");
        assertThat(ask("postgres", STEMS)).contains("'add'|18");
    }

    @Test
    void theOwnersChoice_keepsTheStemsOf15() {
        run(
                "create database a",
                "alter database a set ha.stemmer_version = 15",
                "alter database a set ha.postgres_version = 18");
        assertThat(ask("a", STEMS)).contains("'ad'|15");
    }

    private String count(String query) {
        return ask(
                        "postgres",
                        "select count(*) from t where v @@ to_tsquery('english', '" + query + "')")
                .lines()
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theOwner_canLetQueriesLookForEitherStem() {
        run("create table t (v tsvector); copy t from stdin; create index on t using gin (v)");
        assertThat(count("added")).isEqualTo("1");
        run(
                "alter database postgres set ha.stemmer_version = 'both'",
                "alter role postgres set enable_seqscan = off");
        assertThat(count("added")).isEqualTo("2");
        assertThat(count("added <-> notes")).isEqualTo("2");
        assertThat(count("notes & !added")).isEqualTo("1");
        assertThat(ask("postgres", "table pg_db_role_setting")).contains("stemmer_version=both");
    }

    @ParameterizedTest
    @ValueSource(strings = {"15", "18"})
    void aLoad_changesNoSearch(String version) {
        run(
                "alter database postgres set ha.postgres_version = " + version,
                "create table t (v tsvector)");
        var before = ask("postgres", STEMS);
        run("set ha.ddl_rules = 18; copy t from stdin");
        assertThat(ask("postgres", STEMS)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create table t (v tsvector); copy t from stdin",
                "create domain words tsvector; create table t (v words[]); insert into t values"
                        + " ('{add}')",
                "create table t (s text, v tsvector); create trigger fill before update on t for"
                    + " each row execute function tsvector_update_trigger(v, 'pg_catalog.english',"
                    + " s); insert into t values ('added', 'ad')"
            })
    void aDumpWithStems_isRestored_onlyUnderStemmersThatAreKnownToFit(String script) {
        var trial = "begin;" + script + "; rollback";
        run(PREAMBLE_OF_15 + trial);
        assertThat(ask("postgres", PREAMBLE_OF_18 + trial)).contains("! 55000", "stemmers");
        run("alter database postgres set ha.stemmer_version = 18", PREAMBLE_OF_18 + trial);
        assertThat(ask("postgres", PREAMBLE_OF_15 + trial)).contains("! 55000", "stemmers");
    }

    @Test
    void aDumpWhoseStemsAreComputedAgain_needsNoChoice() {
        run(
                PREAMBLE_OF_18
                        + FUNCTION
                        + """
                        create table empty (v tsvector);
                        create table t (s text, v tsvector,
                            q tsquery generated always as (to_tsquery('english', s)) stored);
                        create trigger fill before insert on t for each row
                            execute function tsvector_update_trigger(v, 'pg_catalog.english', s);
                        insert into t values ('added', 'add'); create index on t (stems(s));
                        create materialized view m as select stems(s) from t with no data;
                        refresh materialized view m
                        """);
        assertThat(count("added")).isEqualTo("1");
    }

    @Test
    void aDumpThatCreatesItsDatabase_getsTheChoiceOfTheTemplate() {
        run(
                "alter database template0 set ha.stemmer_version = 18",
                "create database a template template0");
        assertThat(
                        ask(
                                "a",
                                PREAMBLE_OF_18
                                        + "create table t (v tsvector); copy t from stdin;"
                                        + STEMS))
                .contains("'add'|18");
    }

    @Test
    void theStemmers_stay_whileAnIndexHoldsTheirStems() {
        run("create database a");
        var change = "alter database a set ha.stemmer_version = ";
        ask("a", FUNCTION + "create table t (s text); create index i on t (stems(s))");
        run(change + 18);
        ask("a", "insert into t values ('added')");
        assertThat(ask("postgres", change + 15)).startsWith("! 55000");
        assertThat(ask("a", change + 15)).startsWith("! 55000");
        run(change + "'both'");
        ask("a", "drop index i");
        run(change + 15);
    }
}
