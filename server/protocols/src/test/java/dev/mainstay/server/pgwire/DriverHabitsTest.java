package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.util.PSQLException;

/// What drivers rely on beside SQL: callable statements, fields of errors, session parameters.
class DriverHabitsTest {

    private static PgPort server;

    @BeforeAll
    static void open() throws IOException {
        server = DevServer.open(0);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(server.port()));
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void callableStatement_getsResultsAndOutParameters() throws SQLException {
        try (var connection = connect()) {
            run(connection, "create function twice(a int) returns int return 2 * a");
            run(
                    connection,
                    "create function split(a int, out b int, inout c text) language sql as $$select"
                            + " a + 1, c || '!'$$");
            run(
                    connection,
                    "create procedure fill(out b int, a int) language sql as 'select a + 2'");
            try (var twice = connection.prepareCall("{? = call twice(?)}");
                    var split = connection.prepareCall("{call split(?, ?, ?)}");
                    var fill = connection.prepareCall("call fill(?, ?)")) {
                for (int i = 0; i < 8; i++) {
                    twice.registerOutParameter(1, Types.INTEGER);
                    twice.setInt(2, i);
                    twice.execute();
                    assertThat(twice.getInt(1)).isEqualTo(2 * i);

                    split.setInt(1, i);
                    split.registerOutParameter(2, Types.INTEGER);
                    split.registerOutParameter(3, Types.VARCHAR);
                    split.setString(3, "c");
                    split.execute();
                    assertThat(split.getInt(2) + split.getString(3)).isEqualTo((i + 1) + "c!");

                    fill.registerOutParameter(1, Types.INTEGER);
                    fill.setInt(2, i);
                    fill.execute();
                    assertThat(fill.getInt(1)).isEqualTo(i + 2);
                }
            }
        }
    }

    @Test
    void anErrorWithARoutine_namesItsFileToo() throws SQLException {
        try (var connection = connect()) {
            assertThat(source(connection, "select ''::int")).isEqualTo("numutils.c pg_strtoint32");
            assertThat(source(connection, "do 'begin raise unique_violation; end'"))
                    .isEqualTo("pl_exec.c exec_stmt_raise");
        }
    }

    private static String source(Connection connection, String sql) {
        var error = catchThrowableOfType(PSQLException.class, () -> run(connection, sql));
        var fields = Objects.requireNonNull(error.getServerErrorMessage());
        return fields.getFile() + " " + fields.getRoutine();
    }

    @Test
    void bytesBehindAnEmptyArrayOrRange_areRefused() throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            var bind = "P '' select $1::%s | B '' '' 0x%s | S";
            assertThat(client.run(bind.formatted("int4range", "0100"))).contains("08P01");
            assertThat(client.run(bind.formatted("int[]", "00000000000000000000001700")))
                    .contains("22P03");
        }
    }

    @Test
    void aBaseType_isRefusedAsSuch() throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            assertThat(client.run("Q create type shell")).contains("0A000", "base type");
        }
    }

    @Test
    void aValueThatIsNotSupported_isRefused_andNotTaken() throws SQLException {
        try (var connection = connect();
                var statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("set standard_conforming_strings = off"))
                    .hasFieldOrPropertyWithValue("SQLState", "0A000");
            assertThat(column(connection, "show standard_conforming_strings"))
                    .containsExactly("on");
        }
    }

    @Test
    void aStatement_ends_whenItsClientIsGone() throws SQLException {
        try (var gone = connect();
                var other = connect()) {
            run(gone, "set client_connection_check_interval = 1; set tcp_keepalives_idle = 60");
            run(gone, "select pg_advisory_lock(4711)");
            // The driver closes its socket when this time is over.
            gone.setNetworkTimeout(Runnable::run, 200);
            assertThatThrownBy(() -> run(gone, "select pg_sleep(3600)"))
                    .isInstanceOf(SQLException.class);
            while (column(other, "select pg_try_advisory_lock(4711)").contains(false)) {
                server.checkClients(System.nanoTime());
            }
            assertThat(column(other, "select pg_advisory_unlock(4711)")).containsExactly(true);
        }
    }

    @Test
    void theDriver_preparesAgain_afterAColumnWasAdded() throws SQLException {
        try (var connection = connect()) {
            run(connection, "create table grown(a int)");
            try (var query = connection.prepareStatement("select * from grown")) {
                for (int i = 0; i < 8; i++) {
                    query.executeQuery().close();
                }
                run(connection, "alter table grown add b int");
                try (var rows = query.executeQuery()) {
                    assertThat(rows.getMetaData().getColumnCount()).isEqualTo(2);
                }
            }
        }
    }

    private static List<Object> column(Connection connection, String sql) throws SQLException {
        var values = new ArrayList<Object>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getObject(1));
            }
        }
        return values;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '"',
            textBlock =
                    """
                    P '' table absent | D S '' | H > Error(42P01
                    P '' select 1 / (random() * 0) | B '' '' | E '' 0 > Error(22012
                    P '' copy input from stdin | B '' '' | E '' 0 | f enough > Error(57014
                    P '' drop table if exists absent | B '' '' | E '' 0 > Notice(00000
                    """)
    void anErrorOrNotice_arrives_withoutASync(String script, String wanted) throws IOException {
        try (var client = new RawClient(server.port(), "postgres")) {
            client.run("Q create temp table input (a int)");
            client.run(script);

            assertThat(nextReport(client)).startsWith(wanted);
        }
    }

    @Test
    void aNotice_arrives_ifOtherOutputAndALongWaitFollow() throws IOException {
        try (var holder = new RawClient(server.port(), "postgres");
                var client = new RawClient(server.port(), "postgres")) {
            holder.run("Q select pg_advisory_lock(41)");
            var execute = " | B '' '' | E '' 0";
            client.run(
                    "P '' drop table if exists absent"
                            + execute
                            + " | P '' select pg_advisory_lock(41)"
                            + execute);

            assertThat(nextReport(client)).startsWith("Notice(");
        }
    }

    private static String nextReport(RawClient client) throws IOException {
        var message = client.next();
        while (!message.matches("(Error|Notice|closed).*")) {
            message = client.next();
        }
        return message;
    }
}
