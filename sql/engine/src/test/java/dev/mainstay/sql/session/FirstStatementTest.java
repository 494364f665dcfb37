package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Statements that need the catalog before the session has begun a transaction.
class FirstStatementTest {
    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    @Test
    void showAll_includesTheLocaleOfTheDatabase() {
        assertThat(client.ask(session, "show all")).contains("lc_collate", "lc_ctype");
    }

    private String askNewSession(String... statements) {
        try (var fresh = server.open(client)) {
            var answer = "";
            for (var statement : statements) {
                answer = client.ask(fresh, statement);
            }
            return answer;
        }
    }

    private void assertAnswersAsLater(String statement) {
        assertThat(askNewSession(statement))
                .as(statement)
                .doesNotContain("! XX")
                .isEqualTo(askNewSession("select count(*) from pg_class", statement));
    }

    @Test
    void everySetting_canBeShownSetAndResetFirst() {
        for (var setting : SettingList.shown()) {
            var name = '"' + setting.name() + '"';
            assertAnswersAsLater("show " + name);
            assertAnswersAsLater("set " + name + " from current");
            assertAnswersAsLater("reset " + name);
        }
    }

    @Test
    void utilityStatements_answerAsTheyDoLater() {
        client.ask(session, "create table t (id int); create role r");
        """
        set default_text_search_config = 'pg_catalog.english'
        set default_text_search_config = 'missing'
        set role r
        set session authorization r
        reset session authorization
        reset all
        set time zone interval '2 hours'
        set schema 'public'
        set names 'UTF8'
        set constraints all deferred
        set transaction isolation level serializable
        set transaction snapshot '00000003-0000001B-1'
        set session characteristics as transaction read only
        discard all
        discard temp
        discard sequences
        discard plans
        deallocate all
        prepare p (regclass) as select $1
        execute p
        explain execute p
        create table u as execute p
        close all
        fetch c
        listen c
        unlisten *
        notify c
        checkpoint
        load 'plpgsql'
        lock t
        analyze t
        vacuum
        cluster
        reindex table t
        do 'begin commit; set default_text_search_config = simple; end'
        commit
        rollback
        prepare transaction 'x'
        commit prepared 'x'\
        """
                .lines()
                .forEach(statement -> {
                    assertAnswersAsLater(statement);
                    assertAnswersAsLater("begin; " + statement);
                    assertAnswersAsLater("begin; savepoint s; " + statement);
                });
    }

    @Test
    void setting_seesTheCatalogOfNow_notThatOfAnEarlierStatement() {
        var set = "set default_text_search_config = mine";
        var create = "create text search configuration mine (copy = english)";
        client.ask(session, "begin; " + create + "; select 1; rollback");
        assertThat(client.ask(session, set)).startsWith("! 22023");

        client.ask(session, "begin; select 1");
        askNewSession(create);
        assertThat(client.ask(session, set)).isEqualTo("SET\n");
    }
}
