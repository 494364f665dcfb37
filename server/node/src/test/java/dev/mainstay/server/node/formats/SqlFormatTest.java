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

/// The data directory of a build that wrote format 2, the first with tables, under today's node.
/// That node was killed: the table `late`, the customer Late and the new name of Ann are only in
/// its log.
class SqlFormatTest {

    @TempDir private static Path directory;

    private static OldData data;
    private static Connection connection;

    @BeforeAll
    static void open() throws Exception {
        data = new OldData("2", directory);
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
    void rows_ofEveryType_areThere() throws SQLException {
        assertThat(ask("select * from shop.orders order by id"))
                .containsExactly(
                        "1|1|new|10.50|{a,\"b c\",NULL}|{\"x\": [1, 2.50, null]}|2021-03-04"
                                + "|1 mon 2 days 03:04:05.5|\\x00ff10"
                                + "|11111111-2222-3333-4444-555555555555|ab |0.1|-7|12:34:56.789"
                                + "|21.00",
                        "2|2|paid|99.99||null|infinity|-1 years|\\x|||NaN|32767|24:00:00|199.98");
        assertThat(ask("select id, email, name, credit from shop.customer order by id"))
                .containsExactly(
                        "1|Ann@example.org|Anna|12.50",
                        "2|bob@example.org|Bob|12.50",
                        "3|cy@example.org||12.50",
                        "33|late@example.org|Late|12.50");
        assertThat(ask("select count(*), sum(a), sum(length(b)), sum(c) from plain"))
                .containsExactly("10|100|100|70");
        assertThat(ask("select * from late order by id")).containsExactly("1|one", "2|two");
        assertThat(ask("select key, value from ha.kv")).containsExactly("hello|\\x776f726c64");
    }

    @Test
    void indexes_leadToTheirRows() throws SQLException {
        assertThat(ask("select id from shop.customer where lower(email) = 'ann@example.org'"))
                .containsExactly("1");
        assertThat(ask("select id from shop.orders where customer = 2 and state <> 'gone'"))
                .containsExactly("2");
        assertThat(ask("select name from shop.open_orders")).containsExactly("Anna");
    }

    @Test
    void constraintsAndDefaults_hold() {
        assertThatThrownBy(
                        () -> ask("insert into shop.customer (email) values ('ANN@EXAMPLE.ORG')"))
                .hasMessageContaining("customer_lower_idx");
        assertThatThrownBy(() -> ask("insert into shop.orders (customer) values (99)"))
                .hasMessageContaining("orders_customer_fkey");
        assertThatThrownBy(() -> ask("update shop.customer set credit = 101"))
                .hasMessageContaining("percent_check");
    }

    @Test
    void sequencesAndRoles_goOn() throws SQLException {
        assertThat(Long.parseLong(ask("select nextval('shop.ticket')").getFirst()))
                .isGreaterThan(260);
        assertThat(ask("select rolconfig from pg_roles where rolname = 'reader'"))
                .containsExactly("{work_mem=5MB}");
        assertThat(ask("select has_table_privilege('reader', 'shop.orders', 'select')"))
                .containsExactly("t");
    }
}
