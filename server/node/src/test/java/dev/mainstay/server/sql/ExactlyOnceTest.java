package dev.mainstay.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.pgwire.DevServer;
import dev.mainstay.server.pgwire.PgPort;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/// Transactions with a key, which their clients may send again.
class ExactlyOnceTest {

    private PgPort server;
    private Connection session;
    private Connection other;

    @BeforeEach
    void open() throws IOException, SQLException {
        server = DevServer.open(0);
        session = connect();
        other = connect();
        answer(session, "CREATE TABLE counter (n int)");
        answer(session, "INSERT INTO counter VALUES (0)");
    }

    private Connection connect() throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {server.port()});
        source.setUser("postgres");
        source.setDatabaseName("postgres");
        return source.getConnection();
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        other.close();
        server.close();
    }

    /// The first value of the answer, or the SQLSTATE of the error.
    private static String answer(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                return statement.getWarnings() == null ? "" : statement.getWarnings().getSQLState();
            }
            var rows = statement.getResultSet();
            return rows.next() ? String.valueOf(rows.getString(1)) : "no row";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private String begin(String key) throws SQLException {
        answer(session, "BEGIN");
        var told = answer(session, "SET LOCAL ha.idempotency_key = '" + key + "'");
        answer(session, "UPDATE counter SET n = n + 1");
        return told;
    }

    private String count() throws SQLException {
        return answer(other, "SELECT n FROM counter");
    }

    @Test
    void whatIsSentTwice_isDoneOnce() throws SQLException {
        assertThat(begin("one")).isEmpty();
        assertThat(answer(session, "COMMIT")).isEmpty();
        assertThat(begin("one")).isEqualTo("23505");
        answer(session, "ROLLBACK");
        begin("two");
        answer(session, "COMMIT");

        assertThat(count()).isEqualTo("2");
        assertThat(answer(other, "SELECT ha.outcome('one')")).isEqualTo("committed");
    }

    @Test
    void whatIsSaidToBeAborted_staysSo_untilItIsSentAgain() throws SQLException {
        begin("one");
        assertThat(answer(other, "SELECT ha.outcome('one')")).isEqualTo("aborted");

        assertThat(answer(session, "COMMIT")).isEqualTo("40001");
        assertThat(count()).isEqualTo("0");

        begin("one");
        assertThat(answer(session, "COMMIT")).isEmpty();
        assertThat(count()).isEqualTo("1");
        assertThat(answer(other, "SELECT ha.outcome('one')")).isEqualTo("committed");
    }

    @Test
    void aKeyCoversTheStatementsBeforeTheNextSync() throws SQLException {
        var both = "SET LOCAL ha.idempotency_key = 'one'; UPDATE counter SET n = n + 1";
        answer(session, both);

        assertThat(answer(session, both)).isEqualTo("23505");
        assertThat(count()).isEqualTo("1");
    }

    @Test
    void aRequestThatMayBeOlderThanTheAnswerAborted_doesNotCommit() throws SQLException {
        var write =
                "UPDATE counter SET n = n + 1"
                        + " WHERE set_config('ha.idempotency_key', 'one', true) IS NOT NULL";
        assertThat(answer(other, "SELECT ha.outcome('one')")).isEqualTo("aborted");

        assertThat(answer(session, write)).isEqualTo("40001");
        assertThat(count()).isEqualTo("0");
        assertThat(answer(session, write)).isEmpty();
        assertThat(count()).isEqualTo("1");
    }

    @Test
    void aKeyNamesOneTransaction_notASession() throws SQLException {
        assertThat(answer(session, "SET ha.idempotency_key = 'one'")).isEqualTo("22023");
        assertThat(answer(session, "SET LOCAL ha.idempotency_key = 'one'")).isEqualTo("25P01");
        assertThat(answer(session, "SELECT set_config('ha.idempotency_key', 'one', true)"))
                .isEqualTo("25P01");
        assertThat(answer(session, "UPDATE counter SET n = n + 1")).isEmpty();

        assertThat(answer(other, "SELECT ha.outcome('one')")).isEqualTo("aborted");
    }
}
