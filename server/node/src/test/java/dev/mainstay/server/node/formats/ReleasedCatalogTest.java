package dev.mainstay.server.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens the data directory of the last release that wrote format 2. It has the kinds of objects
/// that the data of [SqlFormatTest] lacks. Its node was killed, so the rows of the vase and of the
/// coat's sale, and the role and the slot `late`, are only in the log.
class ReleasedCatalogTest {

    @TempDir private static Path directory;
    private static OldData data;
    private static Connection connection;

    @BeforeAll
    static void open() throws Exception {
        data = new OldData("2-last", directory);
        connection = data.connect();
    }

    @AfterAll
    static void close() throws SQLException {
        connection.close();
        data.close();
    }

    private static List<String> ask(String sql) throws SQLException {
        return OldData.ask(connection, sql);
    }

    @Test
    void rowsAndIndexes_areThere() throws SQLException {
        assertThat(
                        ask(
                                "select name, size, place, stock, sold, fragile from shop.item"
                                        + " order by size, name"))
                .containsExactly(
                        "cap|s||0||f",
                        "hat|m|(3,top)|4|[2020-01-01,2020-02-01)|f",
                        "coat|l|(1,)|1|empty|f",
                        "vase|l||1||t");
        assertThat(ask("select name from shop.item where size = 'm' and stock > 0"))
                .containsExactly("hat");
        assertThat(ask("table shop.total")).containsExactly("7");
        assertThat(ask("select reltuples from pg_class where relname = 'item'"))
                .containsExactly("3");
        assertThat(ask("select col_description('shop.item'::regclass, 5)"))
                .containsExactly("pieces");
    }

    @Test
    void functionsAndTriggers_run() throws SQLException {
        assertThat(
                        ask(
                                "select shop.twice(4), length(digest('a', 'md5')), uuid_nil() <"
                                        + " gen_random_uuid()"))
                .containsExactly("8|16|t");
        connection.setAutoCommit(false);
        try (var statement = connection.createStatement()) {
            statement.execute("call shop.sell(1)");
            assertThat(ask("select * from shop.note order by 1, 2"))
                    .containsExactly("1|stock 3", "1|stock 4", "3|stock 1");
            statement.execute("insert into shop.note values (99, '')");
            assertThatThrownBy(connection::commit).hasMessageContaining("note_item_fkey");
        } finally {
            connection.setAutoCommit(true);
        }
    }

    @Test
    void rolesRightsAndSettings_hold() throws SQLException {
        assertThat(
                        ask(
                                "select rolconnlimit, rolconfig, pg_has_role(oid, 'clerks',"
                                    + " 'member') from pg_roles where rolname in ('ann', 'late')"
                                    + " order by rolname"))
                .containsExactly("5|{ha.on_demote=terminate}|t", "-1||f");
        assertThat(
                        ask(
                                "select has_table_privilege('ann', 'shop.item', 'select'),"
                                        + " has_column_privilege('ann', 'shop.item', 'stock',"
                                        + " 'update'), has_table_privilege('ann', 'shop.item',"
                                        + " 'update')"))
                .containsExactly("t|t|f");
        assertThat(ask("select defaclacl from pg_default_acl"))
                .containsExactly("{clerks=r/postgres}");
        assertThat(ask("show ha.max_staleness")).containsExactly("3s");
    }

    @Test
    void aSlot_leadsToTheChangesBehindIt() throws SQLException {
        assertThat(ask("select slot_name, restart_lsn from pg_replication_slots order by 1"))
                .containsExactly("late|", "reader|0/201B");
        assertThat(
                        ask(
                                "select count(*) from ha.changes('0/201B') where new_values::text"
                                        + " like '%vase%'"))
                .containsExactly("1");
    }
}
