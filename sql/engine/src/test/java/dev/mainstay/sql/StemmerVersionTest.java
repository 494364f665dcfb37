package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which databases have the stemmers of PostgreSQL 18.
class StemmerVersionTest {

    private static final String STEMS =
            "select to_tsquery('english', 'added'), current_setting('ha.stemmer_version')";

    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());

    @AfterEach
    void close() {
        server.close();
    }

    private String ask(String database, String sql) {
        var client = new TextClient();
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
}
