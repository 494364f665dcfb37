package dev.mainstay.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which databases have the stemmers of PostgreSQL 18.
class StemmerVersionTest {

    private static final String STEMS =
            "select to_tsquery('english', 'added'), current_setting('ha.stemmer_version')";

    /// "added notes" with the stems of 15 and of 18, and "notes".
    private static final String VECTORS = "ad:1 note:2\nadd:1 note:2\nnote:1\n";

    private static final String PREAMBLE_OF_18 =
            "set transaction_timeout = 0; set client_encoding = utf8; set"
                    + " standard_conforming_strings = on; set xmloption = content;";

    private static final String FUNCTION =
            "create function added() returns tsquery immutable return to_tsquery('english',"
                    + " 'added');";

    private TextClient client = new TextClient();
    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());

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
    void theOwnersChoice_andAnUnfinishedUpgrade_keepTheStemsOf15() {
        run(
                "create database a",
                "alter database a set ha.stemmer_version = 15",
                "alter database a set ha.postgres_version = 18");
        assertThat(ask("a", STEMS)).contains("'ad'|15");
        replica.setFormat(4);
        run("alter database postgres set ha.postgres_version = 18");
        assertThat(ask("postgres", STEMS)).contains("'ad'|15");
        assertThat(ask("a", "alter database a set ha.stemmer_version = 18")).startsWith("! 55000");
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
    void importedVectors_areFoundWithEitherStems_untilTheOwnerChooses() {
        run(
                "alter database postgres set ha.postgres_version = 18",
                "create domain words as tsvector; create table t (v words)");
        assertThat(count("added")).isEqualTo("0");
        run("copy t from stdin");
        assertThat(client.notices).singleElement().asString().contains("now looks for both");
        assertThat(count("added")).isEqualTo("2");
        run("create index on t using gin (v)", "alter role postgres set enable_seqscan = off");
        assertThat(count("added <-> notes")).isEqualTo("2");
        assertThat(count("notes & !added")).isEqualTo("1");
        assertThat(ask("postgres", "table pg_db_role_setting")).contains("stemmer_version=both");
        run("alter database postgres set ha.stemmer_version = 18", "copy t from stdin");
        assertThat(ask("postgres", STEMS)).startsWith("'add'|18");
        run("alter database postgres set ha.stemmer_version = 'both'");
        assertThat(ask("postgres", STEMS)).startsWith("'add' | 'ad'|both");
    }

    @Test
    void aDatabaseOf15_looksForBothStems_onlyAfterANewerDump() {
        run("create table t (v tsvector)", FUNCTION, "copy t from stdin");
        assertThat(count("added")).isEqualTo("1");
        run(PREAMBLE_OF_18 + "insert into public.t values ('add:1')");
        assertThat(count("added")).isEqualTo("3");
    }

    @Test
    void anImport_isFound_ifItsRoleMayOnlyInsert() {
        run("create table t (v tsvector); create role ann");
        var asAnn = PREAMBLE_OF_18 + "set role ann;";
        assertThat(ask("postgres", asAnn + "insert into t values ('add:1')")).contains("! 42501");
        assertThat(ask("postgres", STEMS)).startsWith("'ad'|15");
        run("grant insert on t to ann", asAnn + "copy t from stdin");
        assertThat(count("added")).isEqualTo("2");
    }

    @Test
    void anImport_onlyWarns_ifItMayNotChangeTheQueries() {
        run("create table t (v tsvector); create role ann; grant all on t to ann");
        assertOnlyWarns("set role ann; create temp table t (v tsvector);");
        run("create policy p on t using (v @@ to_tsquery('english', 'added'))");
        assertOnlyWarns("set role ann;");
        replica.setFormat(4);
        assertOnlyWarns("");
        replica.setFormat(5);
        assertOnlyWarns(FUNCTION + "create index on t (v) where v @@ added();");
    }

    private void assertOnlyWarns(String preparation) {
        run(PREAMBLE_OF_18 + preparation + "copy t from stdin");
        assertThat(client.notices)
                .singleElement()
                .asString()
                .contains("may miss its rows", "= 'both'");
        assertThat(ask("postgres", STEMS)).startsWith("'ad'|15");
    }
}
