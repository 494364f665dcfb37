package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.support.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/// PostgreSQL's JDBC driver as applications use it.
class JdbcTest {

    private static final AtomicInteger TABLES = new AtomicInteger();
    private static PgPort server;

    private final String table = "jdbc" + TABLES.incrementAndGet();

    @BeforeAll
    static void open() throws IOException {
        server = DevServer.open(0);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static Connection connect() throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {server.port()});
        source.setUser("postgres");
        source.setDatabaseName("postgres");
        return source.getConnection();
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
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

    /// The driver calls the functions of large objects by the FunctionCall message.
    @Test
    void blob_isWrittenAndRead_andAFailedCallFailsTheTransaction() throws SQLException {
        var bytes = new byte[20_000];
        new Random(1).nextBytes(bytes);
        try (var connection = connect()) {
            run(connection, "create table " + table + " (body oid)");
            connection.setAutoCommit(false);
            try (var insert = connection.prepareStatement("insert into " + table + " values (?)")) {
                insert.setBlob(1, new ByteArrayInputStream(bytes));
                insert.execute();
            }
            connection.commit();
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery("table " + table)) {
                rows.next();
                var blob = rows.getBlob(1);
                assertThat(blob.getBytes(1, (int) blob.length())).isEqualTo(bytes);
            }
            var objects = connection.unwrap(PGConnection.class).getLargeObjectAPI();
            assertThatThrownBy(() -> objects.open(1L)).hasMessageContaining("does not exist");
            assertThatThrownBy(objects::createLO).hasMessageContaining("is aborted");
        }
    }

    @Test
    void setting_isReportedAsUndone_whenItsBlockFails() throws SQLException {
        try (var connection = connect()) {
            run(connection, "set application_name = before");
            run(connection, "begin; set application_name = within");
            assertThatThrownBy(() -> run(connection, "select 1 / 0")).hasMessageContaining("zero");
            assertThat(connection.unwrap(PGConnection.class).getParameterStatus("application_name"))
                    .isEqualTo("before");
        }
    }

    @Test
    void notice_arrives_whileItsStatementWaits() throws Exception {
        try (var holder = connect();
                var connection = connect();
                var statement = connection.createStatement();
                var thread = Executors.newSingleThreadExecutor()) {
            run(holder, "select pg_advisory_lock(40)");
            var waiting =
                    thread.submit(() ->
                            statement.execute(
                                    "do $$ begin raise notice 'begun'; perform"
                                            + " pg_advisory_lock(40); end $$"));
            try {
                Await.until("the notice has arrived", () -> hasWarning(statement));
            } finally {
                run(holder, "select pg_advisory_unlock(40)");
            }
            waiting.get();
            assertThat((Throwable) statement.getWarnings()).hasMessage("begun");
        }
    }

    private static boolean hasWarning(Statement statement) {
        try {
            return statement.getWarnings() != null;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /// The driver prepares a statement at its fifth run and asks for binary values from then on.
    @Test
    void values_areTheSame_beforeAndAfterTheStatementIsPrepared() throws SQLException {
        var number = new BigDecimal("123456789012345678901234567890.0001000");
        var id = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
        var moment = OffsetDateTime.of(2024, 2, 29, 12, 34, 56, 789_000_000, ZoneOffset.UTC);
        try (var connection = connect();
                var query =
                        connection.prepareStatement(
                                "select ?::int, ?::bigint, ?::numeric, ?::uuid, ?::timestamptz,"
                                        + " ?::date, ?::float8, ?::bytea, ?::bool, ?::text,"
                                        + " array[1, null, 3]")) {
            for (int i = 0; i < 8; i++) {
                query.setInt(1, -7);
                query.setLong(2, Long.MIN_VALUE);
                query.setBigDecimal(3, number);
                query.setObject(4, id);
                query.setObject(5, moment);
                query.setDate(6, Date.valueOf("1999-12-31"));
                query.setDouble(7, 0.1);
                query.setBytes(8, new byte[] {0, -1, 'a'});
                query.setBoolean(9, true);
                query.setString(10, "ä€😀");
                try (var row = query.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getInt(1)).isEqualTo(-7);
                    assertThat(row.getLong(2)).isEqualTo(Long.MIN_VALUE);
                    assertThat(row.getBigDecimal(3)).isEqualTo(number);
                    assertThat(row.getObject(4)).isEqualTo(id);
                    assertThat(row.getObject(5, OffsetDateTime.class)).isEqualTo(moment);
                    assertThat(row.getDate(6)).isEqualTo(Date.valueOf("1999-12-31"));
                    assertThat(row.getDouble(7)).isEqualTo(0.1);
                    assertThat(row.getBytes(8)).containsExactly(0, -1, 'a');
                    assertThat(row.getBoolean(9)).isTrue();
                    assertThat(row.getString(10)).isEqualTo("ä€😀");
                    assertThat((Object[]) row.getArray(11).getArray()).containsExactly(1, null, 3);
                }
            }
        }
    }

    @Test
    void batch_isOneTransaction_andGivesItsKeys() throws SQLException {
        try (var connection = connect()) {
            run(connection, "create table " + table + "(id bigserial primary key, a int unique)");
            try (var insert =
                    connection.prepareStatement(
                            "insert into " + table + "(a) values (?)",
                            Statement.RETURN_GENERATED_KEYS)) {
                for (int i = 1; i <= 3; i++) {
                    insert.setInt(1, i);
                    insert.addBatch();
                }
                assertThat(insert.executeBatch()).containsExactly(1, 1, 1);
                try (var keys = insert.getGeneratedKeys()) {
                    assertThat(keys.next()).isTrue();
                    assertThat(keys.getLong("id")).isEqualTo(1);
                }
                insert.setInt(1, 4);
                insert.addBatch();
                insert.setInt(1, 2);
                insert.addBatch();
                assertThatThrownBy(insert::executeBatch)
                        .hasMessageContaining("violates unique constraint");
            }
            assertThat(column(connection, "select a from " + table + " order by a"))
                    .containsExactly(1, 2, 3);
        }
    }

    @Test
    void savepoint_savesTheTransaction_afterAnError() throws SQLException {
        try (var connection = connect()) {
            run(connection, "create table " + table + "(a int primary key)");
            connection.setAutoCommit(false);
            run(connection, "insert into " + table + " values (1)");
            var savepoint = connection.setSavepoint();
            assertThatThrownBy(() -> run(connection, "insert into " + table + " values (1)"))
                    .extracting(e -> ((SQLException) e).getSQLState())
                    .isEqualTo("23505");
            connection.rollback(savepoint);
            run(connection, "insert into " + table + " values (2)");
            connection.commit();
            assertThat(column(connection, "select a from " + table)).containsExactly(1, 2);
        }
    }

    @Test
    void rows_comeInPieces_whenAFetchSizeIsSet() throws SQLException {
        try (var connection = connect()) {
            connection.setAutoCommit(false);
            try (var statement = connection.createStatement()) {
                statement.setFetchSize(10);
                try (var rows = statement.executeQuery("select * from generate_series(1, 95)")) {
                    int count = 0;
                    while (rows.next()) {
                        count++;
                    }
                    assertThat(count).isEqualTo(95);
                }
            }
        }
    }

    @Test
    void copy_worksBothWays() throws SQLException, IOException {
        try (var connection = connect()) {
            run(connection, "create table " + table + "(a int, b text)");
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            var data = "1,\"x,y\"\n2,\n";
            assertThat(copy.copyIn("copy " + table + " from stdin csv", new StringReader(data)))
                    .isEqualTo(2);
            var out = new StringWriter();
            copy.copyOut("copy " + table + " to stdout csv", out);
            assertThat(out).hasToString(data);
        }
    }

    @Test
    void copy_readsAMaterializedView_onceItIsPopulated() throws SQLException, IOException {
        try (var connection = connect()) {
            run(connection, "create materialized view stored as select 1 as n with no data");
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            var out = new StringWriter();
            assertThatThrownBy(() -> copy.copyOut("copy stored to stdout", out))
                    .hasMessageContaining("unpopulated materialized view");
            run(connection, "refresh materialized view stored");
            copy.copyOut("copy stored to stdout", out);
            assertThat(out).hasToString("1\n");
        }
    }

    /// PostgreSQL has no binary format for `aclitem`, but release 0.3 had one.
    @Test
    void anAclItem_isCopiedInBinary_withTheNamesOfItsRoles() throws SQLException, IOException {
        try (var connection = connect()) {
            run(connection, "create role reader; create domain right_of as aclitem");
            run(connection, "create type held as (item right_of); create table acl (a held[])");
            run(connection, "insert into acl values ('{(reader=r/postgres)}')");
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            var out = new ByteArrayOutputStream();

            copy.copyOut("copy acl to stdout (format binary)", out);
            copy.copyIn(
                    "copy acl from stdin (format binary)",
                    new ByteArrayInputStream(out.toByteArray()));
            run(connection, "alter role reader rename to writer");

            assertThat(out.toString(StandardCharsets.ISO_8859_1)).contains("reader=r/postgres");
            assertThat(column(connection, "select a::text from acl"))
                    .containsExactly("{(writer=r/postgres)}", "{(writer=r/postgres)}");
        }
    }

    @Test
    void statement_endsAtItsTimeout() throws SQLException {
        try (var connection = connect();
                var statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.execute("select pg_sleep(30)"))
                    .extracting(e -> ((SQLException) e).getSQLState())
                    .isEqualTo("57014");
            assertThat(column(connection, "select 1")).containsExactly(1);
        }
    }

    @Test
    void notifications_reachAnIdleListener() throws SQLException {
        try (var listener = connect();
                var sender = connect()) {
            run(listener, "listen news");
            run(sender, "notify news, 'hello'");
            var heard = listener.unwrap(PGConnection.class).getNotifications(5_000);
            assertThat(heard).hasSize(1);
            assertThat(heard[0].getParameter()).isEqualTo("hello");
        }
    }

    @Test
    void metadata_describesATable() throws SQLException {
        try (var connection = connect()) {
            run(
                    connection,
                    "create table " + table + "(id int primary key, at timestamp default now())");
            var names = new ArrayList<String>();
            try (var columns = connection.getMetaData().getColumns(null, "public", table, "%")) {
                while (columns.next()) {
                    names.add(columns.getString("COLUMN_NAME") + columns.getInt("DATA_TYPE"));
                }
            }
            assertThat(names).containsExactly("id4", "at93");
            try (var keys = connection.getMetaData().getPrimaryKeys(null, "public", table)) {
                assertThat(keys.next()).isTrue();
                assertThat(keys.getString("COLUMN_NAME")).isEqualTo("id");
            }
            assertThat(column(connection, "select at from " + table)).isEmpty();
            run(connection, "insert into " + table + " values (1, '2020-01-02 03:04:05')");
            assertThat(column(connection, "select at from " + table))
                    .containsExactly(Timestamp.valueOf("2020-01-02 03:04:05"));
        }
    }
}
