package dev.mainstay.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.ScriptsTest;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.CtypeMark;
import dev.mainstay.sql.formats.OldData;
import dev.mainstay.sql.script.Player;
import dev.mainstay.sql.script.Script;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.session.client.Login;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which databases obey LC_CTYPE, and what one with LC_CTYPE "C" answers.
class CtypeTest {

    private static final String FOLDS =
            "select upper('é'), upper('é' collate \"C\"), current_setting('lc_ctype')";

    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    private Server.Connection connect(String database) {
        var client = new TextClient();
        var session = server.sessions().open(new Login("postgres", true, database), client);
        return new Server.Connection() {
            @Override
            public String ask(String sql) {
                return client.ask(session, sql);
            }

            @Override
            public boolean isBlocked() {
                return false;
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }

    private String ask(String database, String sql) {
        try (var connection = connect(database)) {
            return connection.ask(sql);
        }
    }

    private void run(String database, String sql) {
        assertThat(ask(database, sql)).doesNotContain("! ");
    }

    @Test
    void aDatabaseWithTheLocaleC_answersAsPostgres() throws IOException {
        run("postgres", "create database c template template0 locale 'C'");
        var inDatabase =
                new Server() {
                    @Override
                    public Connection connect() {
                        return CtypeTest.this.connect("c");
                    }

                    @Override
                    public void close() {}
                };
        var script = Script.read(ScriptsTest.RESOURCES.resolve("ctype/database.txt"));

        assertThat(script.firstDifference(Player.testing(() -> inDatabase).play(script))).isEmpty();
    }

    @Test
    void caseFollowsLcCtype_andNotTheOrder() {
        run("postgres", "create database a template template0 lc_collate 'de_DE' lc_ctype 'C'");
        run("postgres", "create database b template template0 lc_collate 'C' lc_ctype 'tr_TR'");
        run(
                "postgres",
                "create database i template template0 locale 'C' locale_provider icu icu_locale"
                        + " 'de'");
        var query =
                "create extension citext; select upper('éi'), 'ä' < 'b', 'É'::citext = 'é',"
                        + " to_tsvector('simple', 'É')";

        assertThat(ask("a", query)).contains("éI|t|f|'É':1\n");
        assertThat(ask("b", query)).contains("Éİ|f|t|'é':1\n");
        assertThat(ask("i", query)).contains("ÉI|t|t|'É':1\n");
    }

    @Test
    void indexes_serveCallsThatFoldAscii() {
        run("postgres", "create database c locale 'C'");
        var schema =
                """
                create extension pg_trgm; create table t (k text primary key, v text collate "C");
                create index by_lower on t (lower(v));
                create index by_trigram on t using gin (v gin_trgm_ops); set enable_seqscan = off;
                explain select * from t where lower(v) = 'a';
                explain select * from t where v ilike '%abc%';
                explain select * from t where k ~ '^abc' collate "C"
                """;

        assertThat(ask("c", schema)).contains("by_lower", "by_trigram", "Index Cond: ((k >= ");
        assertThat(ask("postgres", schema))
                .contains("by_lower", "by_trigram", "Index Cond: ((k >= ");
    }

    @Test
    void aNewCluster_obeys_whicheverTransactionChangesItsCatalogFirst() {
        assertThat(ask("postgres", FOLDS)).startsWith("É|é|C.UTF-8\n");
        run("postgres", "begin; create table undone (); rollback");
        try (var first = connect("postgres")) {
            first.ask(
                    "begin; savepoint s; create table undone (); rollback to s; create table a ()");
            run("template1", "create table b ()");
            assertThat(first.ask("commit")).startsWith("COMMIT");
        }
        run("postgres", "create database copy");

        assertThat(ask("postgres", FOLDS)).startsWith("É|é|");
        assertThat(ask("copy", FOLDS)).startsWith("É|é|");
        assertThat(ask("postgres", "create database c locale 'C'"))
                .contains(
                        "22023 new LC_CTYPE (C) is incompatible with the LC_CTYPE of the template"
                                + " database (C.UTF-8)");
    }

    @Test
    void aDatabaseOfAnEarlierFormat_andItsCopy_keepUnicode_andShowIt() {
        run("postgres", "create database old template template0 locale 'C'");
        new OldData(server).dropAll(CtypeMark.class);
        run(
                "old",
                """
                create extension citext; create table t (k citext primary key, v text collate "C");
                create unique index on t (lower(v)); insert into t values ('É', 'É')
                """);
        run("postgres", "create database copy template old");
        run("postgres", "create database fresh locale 'C'");

        for (var database : new String[] {"old", "copy"}) {
            assertThat(ask(database, FOLDS)).startsWith("É|É|C.UTF-8\n");
            assertThat(
                            ask(
                                    database,
                                    "set enable_seqscan = off; select k from t where k = 'é' and"
                                            + " lower(v) = 'é'"))
                    .contains("É\n");
            assertThat(ask(database, "insert into t values ('x', 'é')")).contains("23505");
        }
        assertThat(ask("postgres", FOLDS)).startsWith("É|É|");
        assertThat(ask("postgres", "select collctype from pg_collation where collname = 'C'"))
                .startsWith("C.UTF-8\n");
        assertThat(ask("postgres", "select datname from pg_database where datctype = 'C'"))
                .startsWith("fresh\nSELECT 1");
        assertThat(ask("fresh", FOLDS)).startsWith("é|é|C\n");
        assertThat(ask("postgres", "create database other template old locale 'C'"))
                .contains("22023 new LC_CTYPE (C)");
    }
}
