package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// What PostgreSQL's logging settings write to the journal.
class SessionLogTest {

    private static final List<String> LINES = new CopyOnWriteArrayList<>();
    private static PgPort server;

    @BeforeAll
    static void open() throws IOException, SQLException {
        // The process ids of this node have ten digits, like those of most real nodes.
        var sessions = DevServer.sessions(new MemoryReplica(), 50, List.of(), 2_000);
        server = PgPort.open("127.0.0.1", 0, sessions, (_, _, _) -> {});
        sessions.log.sendTo(record -> LINES.addAll(record.lines()));
        try (var connection = connect("")) {
            run(connection, "alter system set log_line_prefix = '%u@%d %e '");
            run(connection, "create table t (k int primary key, v text); create role plain login");
            run(connection, "insert into t values (1), (2)");
        }
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static Connection connect(String options) throws SQLException {
        var connection =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&preferQueryMode=extendedForPrepared%s"
                                .formatted(server.port(), options));
        LINES.clear();
        return connection;
    }

    /// Runs statements, and returns the SQLSTATEs of their errors and the texts of their warnings.
    private static String run(Connection connection, String... statements) {
        var said = new StringBuilder();
        for (var sql : statements) {
            try (var statement = connection.createStatement()) {
                statement.setEscapeProcessing(false);
                statement.execute(sql);
                said.append(
                        statement.getWarnings() == null
                                ? ""
                                : statement.getWarnings().getMessage());
            } catch (SQLException e) {
                said.append(e.getSQLState());
            }
        }
        return said.toString();
    }

    /// Returns the lines without their prefixes and durations.
    private static List<String> logged() {
        return LINES.stream()
                .map(line ->
                        line.replaceFirst("^\\S+ \\w{5} ", "").replaceAll("[\\d.]+ ms", "N ms"))
                .toList();
    }

    @Test
    void aFailedStatement_isLoggedByDefault_onLinesThatItsTextCannotBreak() throws SQLException {
        try (var connection = connect("")) {
            run(connection, "select 1", "table -- a\r\n\u001b absent", "insert into t values (1)");
            run(connection, "do $$begin raise notice 'quiet'; raise log E'a\\nb'; end$$");
            assertThat(LINES.getFirst()).startsWith("postgres@postgres 42");
            assertThat(logged())
                    .contains(
                            "STATEMENT:  table -- a \\n  absent",
                            "ERROR:  duplicate key value violates unique constraint \"t_pkey\"",
                            "DETAIL:  Key (k)=(1) already exists.",
                            "LOG:  a\\nb")
                    .noneMatch(line -> line.contains("select 1") || line.startsWith("NOTICE"));
        }
    }

    @Test
    void theSettingsOfErrors_chooseTheirLines() throws SQLException {
        try (var connection = connect("")) {
            run(connection, "set log_min_messages = log", "select 1 / 0", "reset all");
            run(connection, "set log_error_verbosity = terse; set log_min_error_statement = fatal");
            run(connection, "insert into t values (1)");
            run(connection, "begin; set local log_error_verbosity = verbose; table absent");
            assertThat(logged())
                    .containsExactly(
                            "ERROR:  duplicate key value violates unique constraint \"t_pkey\"",
                            "ERROR:  42P01: relation \"absent\" does not exist at character 55");
        }
    }

    @Test
    void logStatement_choosesStatementsByTheirKind() throws SQLException {
        try (var connection = connect("")) {
            run(connection, "prepare p as delete from t where k < 0", "set log_statement = ddl");
            run(connection, "execute p", "create temp table a ()", "set log_statement = mod");
            run(connection, "select 1", "explain execute p", "execute p", "do $$begin end$$");
            assertThat(logged())
                    .containsExactly(
                            "LOG:  statement: create temp table a ()",
                            "LOG:  statement: execute p",
                            "DETAIL:  prepare: prepare p as delete from t where k < 0");
        }
    }

    @Test
    void alterSystem_appliesToTheNextStatement() throws SQLException {
        try (var connection = connect("")) {
            run(
                    connection,
                    "alter system set log_statement = 'all'",
                    "select 1",
                    "alter system reset log_statement",
                    "select 2");
            assertThat(logged())
                    .containsExactly(
                            "LOG:  statement: select 1",
                            "LOG:  statement: alter system reset log_statement");
        }
    }

    @Test
    void durations_areLoggedWithParameters() throws SQLException {
        try (var connection = connect("");
                var select = connection.prepareStatement("select ?::text, 1 / ?")) {
            run(connection, "set log_parameter_max_length = 4; set log_min_duration_statement = 0");
            select.setString(1, "it's long");
            select.setInt(2, 1);
            select.execute();
            assertThat(logged())
                    .containsSequence(
                            "LOG:  duration: N ms  execute <unnamed>: select $1::text, 1 / $2",
                            "DETAIL:  parameters: $1 = 'it''s...', $2 = '1'");

            run(connection, "reset all; set log_parameter_max_length_on_error = -1");
            select.setInt(2, 0);
            assertThatThrownBy(select::execute).hasMessageContaining("division by zero");
            assertThat(logged())
                    .contains(
                            "CONTEXT:  unnamed portal with parameters: $1 = 'it''s long', $2 ="
                                    + " '0'");
        }
    }

    @Test
    void durations_areSampled() throws SQLException {
        try (var connection = connect("")) {
            run(connection, "set log_statement_sample_rate = 0; set log_min_duration_sample = 0");
            run(connection, "select 1", "set log_statement_sample_rate = 1", "reset all");
            run(
                    connection,
                    "set log_duration = on",
                    "set log_transaction_sample_rate = 1",
                    "select 2");
            assertThat(logged())
                    .containsExactly(
                            "LOG:  duration: N ms  statement: set log_statement_sample_rate = 1",
                            "LOG:  duration: N ms",
                            "LOG:  duration: N ms",
                            "LOG:  duration: N ms  statement: select 2");
        }
    }

    @Test
    void passwords_neverAppear() throws SQLException {
        try (var connection = connect("")) {
            run(
                    connection,
                    "create function set_word(p text) returns void language plpgsql as $$begin"
                            + " execute format('alter role absent password %L', p); end$$");
            run(connection, "select set_word('sesame')");
            run(
                    connection,
                    "set log_statement = 'all'; set log_min_messages = notice; set"
                        + " auto_explain.log_min_duration = 0; set"
                        + " auto_explain.log_nested_statements = on; set auto_explain.log_verbose ="
                        + " on");
            run(
                    connection,
                    "Alter /* a */ Role plain Password 'sesame'",
                    "create role plain password E'sesame'",
                    "alter role plain password sesame",
                    "alter role plain password \"sesame\"",
                    "alter role plain password 'sesame",
                    "alter role plain pasword 'sesame'",
                    "alter role plain sesame",
                    "atler role plain password sesame",
                    "create user u identified by sesame",
                    "alter role plain password 'a' 'sesame'",
                    "create subscription s connection 'sesame' publication p",
                    "create subscription s connection 'postgresql://a:sesame@[' publication p",
                    "alter subscription s connection $x$password=sesame$x$",
                    "alter system set ha.archive = 's3://key:sesame@bucket'",
                    "do $$declare p text := 'sesame'; begin raise notice '%', p; perform p from t;"
                            + " execute 'alter role plain password ' || p; end$$",
                    "select 'host=a password=sesame'::int",
                    "select crypt('sesame', 'salt')");
            assertThat(logged())
                    .noneMatch(line -> line.contains("sesame"))
                    .contains(
                            "ERROR:  role \"plain\" already exists",
                            "STATEMENT:  create role plain password ...");
            run(connection, "select 'a' as password", "alter role plain set work_mem = '5MB'");
            assertThat(logged())
                    .contains(
                            "LOG:  statement: select 'a' as password",
                            "LOG:  statement: alter role plain set work_mem = '5MB'");
        }
    }

    @Test
    void passwordsInTablesAndPreparedStatements_doNotAppear() throws Exception {
        try (var connection = connect("")) {
            run(connection, "create temp table u (id int unique, password text check (id > 0))");
            run(connection, "insert into u values (1, 'a')");
            run(
                    connection,
                    "insert into u values (0, 'sesame')",
                    "insert into u values (1, 'sesame')");
            var copy = connection.unwrap(PGConnection.class).getCopyAPI();
            assertThatThrownBy(() ->
                            copy.copyIn("copy u from stdin", new StringReader("2\tsesame\tx\n")))
                    .hasMessageContaining("sesame");
            run(
                    connection,
                    "set log_statement = 'all'; set log_min_duration_statement = 0",
                    "prepare p as update u set password = $1 where id = $2",
                    "execute p ('sesame', 1)",
                    "execute p ('sesame', 1 / 0)",
                    "select from u where u.\"password\" = 'sesame'",
                    "select from u where password in ('sesame')",
                    "select '{\"password\": \"sesame\"}'::jsonb",
                    "select hmac('a', 'sesame', 'md5')",
                    "set app.password to 'sesame'",
                    "select password from t");
            assertThat(logged())
                    .noneMatch(line -> line.contains("sesame"))
                    .contains(
                            "ERROR:  duplicate key value violates unique constraint \"u_id_key\"",
                            "LOG:  statement: execute p ( ...",
                            "ERROR:  column \"password\" does not exist at character 8");
        }
    }

    @Test
    void functionCallsAndAbandonedTransactions_areLogged() throws SQLException {
        try (var connection = connect("")) {
            connection.setAutoCommit(false);
            run(connection, "set log_statement = 'all'");
            connection.unwrap(PGConnection.class).getLargeObjectAPI().createLO();
            assertThat(logged()).contains("LOG:  fastpath function call: \"lo_creat\" (OID 957)");
            connection.abort(Runnable::run);
            Await.until(
                    "the end is logged",
                    () ->
                            logged().contains(
                                            "LOG:  unexpected EOF on client connection with an open"
                                                    + " transaction"));
        }
    }

    @Test
    void onlySuperusers_chooseWhatIsLogged() throws SQLException {
        try (var connection = connect("&user=plain")) {
            assertThat(
                            run(
                                    connection,
                                    "set log_min_messages = panic",
                                    "set auto_explain.log_min_duration = 0",
                                    "set log_connections = on"))
                    .isEqualTo("425014250155P02");
        }
        assertThatThrownBy(() -> connect("&user=plain&options=-c%20log_connections=off"))
                .hasMessageContaining("permission denied");
    }

    @Test
    void connections_areLogged() throws SQLException {
        var url = "jdbc:postgresql://127.0.0.1:%d/".formatted(server.port());
        DriverManager.getConnection(
                        url
                                + "postgres?user=postgres&options=-c%20log_connections=on%20-c%20log_disconnections=on")
                .close();
        Await.until(
                "the end is logged",
                () ->
                        logged().stream()
                                .anyMatch(line ->
                                        line.startsWith("LOG:  disconnection: session time: 0:")));
        assertThatThrownBy(() -> DriverManager.getConnection(url + "a%0Ab?user=postgres"))
                .hasMessageContaining("does not exist");
        assertThat(logged())
                .anyMatch(
                        line -> line.startsWith("LOG:  connection received: host=127.0.0.1 port="))
                .anyMatch(line ->
                        line.startsWith(
                                "LOG:  connection authorized: user=postgres database=postgres"));
        assertThat(LINES)
                .contains("postgres@a\\nb 3D000 FATAL:  database \"a\\nb\" does not exist");
    }

    @Test
    void lockWaitsAndDeadlocks_nameTheOtherSession() throws SQLException {
        try (var first = connect("");
                var second = connect("")) {
            run(first, "set log_lock_waits = on; set deadlock_timeout = 1");
            run(first, "begin; update t set v = 'first' where k = 1");
            run(second, "begin; update t set v = 'second' where k = 2");
            var waiting =
                    CompletableFuture.supplyAsync(() -> run(first, "delete from t where k = 2"));
            Await.until(
                    "the wait is logged",
                    () -> {
                        server.checkClients(System.nanoTime());
                        return logged().contains("STATEMENT:  delete from t where k = 2");
                    });
            assertThat(run(second, "delete from t where k = 1", "rollback")).isEqualTo("40P01");
            assertThat(waiting.join()).isEmpty();
            Await.until(
                    "the grant is logged",
                    () ->
                            logged().stream()
                                    .anyMatch(line -> line.contains(" acquired ShareLock on ")));
            assertThat(String.join("\n", logged()))
                    .containsPattern(
                            "LOG:  process \\d+ still waiting for ShareLock on .* after N ms\n"
                                    + "DETAIL:  Blocked by process \\d+")
                    .containsPattern(
                            "DETAIL:  Process (\\d+) waits for .*; blocked by process"
                                    + " (\\d+)\\.\\\\nProcess \\2 waits for .*; blocked by process"
                                    + " \\1\\..*Process \\2: delete from t where k = 2");
        }
    }

    @Test
    void temporaryFiles_areLogged() throws SQLException {
        try (var connection = connect("")) {
            run(connection, "set log_temp_files = 0; set work_mem = 64");
            run(connection, "select g from generate_series(1, 20000) g order by -g offset 19999");
            assertThat(logged().getFirst())
                    .matches("LOG:  temporary file: path \".*\", size [1-9]\\d+");
        }
    }

    @Test
    void autoExplain_logsPlans() throws SQLException {
        try (var connection = connect("")) {
            assertThat(
                            run(
                                    connection,
                                    "load 'auto_explain'",
                                    "set session_preload_libraries = auto_explain"))
                    .isEmpty();
            run(
                    connection,
                    "set auto_explain.log_min_duration = 0; set auto_explain.log_analyze = on; set"
                            + " auto_explain.log_timing = off");
            run(connection, "do $$begin perform from t; end$$", "table t");
            assertThat(logged())
                    .hasSize(3)
                    .startsWith("LOG:  duration: N ms  plan:", "\tQuery Text: table t");
            assertThat(logged().getLast()).contains("Scan").endsWith("(actual rows=2 loops=1)");

            run(
                    connection,
                    "set auto_explain.log_nested_statements = on; set auto_explain.log_format ="
                            + " json");
            run(connection, "do $$declare n int; begin select k into n from t; end$$");
            assertThat(logged().get(4)).isEqualTo("\t{");
            assertThat(logged().get(5)).startsWith("\t  \"Query Text\": \"select k");

            run(connection, "update t set v = 'a' where k = 8", "update t set v = 'b' where k = 9");
            assertThat(logged()).anyMatch(line -> line.contains("(k = 9)"));
        }
    }

    @Test
    void aStoredSettingWithoutEffect_isWarnedOf_exceptInARestore() throws SQLException {
        try (var connection = connect("")) {
            var stored = "alter role plain set random_page_cost = 1";
            assertThat(
                            run(
                                    connection,
                                    "set random_page_cost = 1",
                                    "alter system set log_destination = stderr"))
                    .isEmpty();
            assertThat(run(connection, stored)).contains("has no effect");
            assertThat(run(connection, "alter system set log_destination = csvlog"))
                    .isEqualTo("0A000");
            assertThat(
                            run(
                                    connection,
                                    "set client_encoding = 'UTF8'; set standard_conforming_strings"
                                            + " = on; set xmloption = content",
                                    stored))
                    .isEmpty();
        }
    }

    @Test
    void aFlood_isLimited_andLeavesRoomForOtherSessions() {
        var journal = new ClientJournal(0);
        var lines = List.of("x".repeat(1_000));
        var flood = new LogRecord(LogRecord.Kind.FREQUENT_MESSAGE, "u", "d", lines);
        int admitted = 0;
        for (int i = 0; i < 10_000; i++) {
            admitted += journal.admits(flood, 0) ? 1 : 0;
        }
        assertThat(admitted).isBetween(1_500, 2_100);
        assertThat(journal.admits(new LogRecord(LogRecord.Kind.MESSAGE, "u", "d", lines), 0))
                .isTrue();
        assertThat(journal.admits(flood, 0)).isFalse();
        assertThat(journal.admits(flood, TimeUnit.SECONDS.toNanos(1))).isTrue();
    }
}
