package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// RENAME VALUE while nodes of release 0.3 may still store enums by their labels. The server's
/// `FormatThreeTest` reads such values.
class FormerLabelsTest {
    private static final String RENAME = "alter type mood rename value 'sad' to 'blue'";

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeEach
    void createTypes() {
        replica.setFormat(3);
        ask("create type mood as enum ('sad', 'ok')");
        ask("create domain feeling as mood");
        ask("create domain moods as mood[]");
        ask("create domain feelings as feeling[]");
        ask("create type entry as (felt feeling)");
        ask("create type plain_entry as (felt mood)");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void aRename_isRefusedUntilTheUpgradeIsFinished_ifAColumnMayHoldLabels() {
        for (var type : List.of("feeling[]", "moods[]", "feelings", "entry", "entry[]")) {
            ask("drop table if exists t");
            assertThat(ask("create table t (a " + type + ")")).isEqualTo("CREATE TABLE");
            assertThat(ask(RENAME)).as(type).startsWith("! 55000");
        }
        replica.setFormat(4);
        assertThat(ask(RENAME)).isEqualTo("ALTER TYPE");
    }

    @Test
    void aRename_worksDuringTheUpgrade_ifAllColumnsHoldOids() {
        ask("create table t (a mood, b mood[], c feeling, d moods, e plain_entry[], f entry)");
        ask("alter table t drop f");
        ask("insert into t values ('sad', '{sad}', 'sad', '{sad}', '{(sad)}')");
        assertThat(ask(RENAME)).isEqualTo("ALTER TYPE");
        assertThat(ask("table t")).isEqualTo("blue|{blue}|blue|{blue}|{(blue)}");
    }
}
