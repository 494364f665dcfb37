package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.script.Server;
import dev.mainstay.statemachine.tuning.Thresholds;

/// A session for the tests of the undo procedures. With tiny thresholds it runs on a follower.
public final class UndoSession implements AutoCloseable {

    public final MemoryServer server =
            Thresholds.of(0, 1) == 1 ? MemoryServer.routed() : new MemoryServer();

    private final Server.Connection connection = server.connect();

    /// Returns the answer without the tags of SELECT and SET.
    public String ask(String sql) {
        return connection.ask(sql).replaceAll("(?m)^(SELECT \\d+|SET|RESET)\n", "").strip();
    }

    /// Returns the answer of statements that must succeed.
    public String run(String sql) {
        var answer = ask(sql);
        assertThat(answer).as(sql).doesNotContain("! ");
        return answer;
    }

    /// Runs statements in a new session, and returns the messages of their notices and warnings.
    public String notices(String sql) {
        var client = new TextClient();
        var session = server.open(client);
        try {
            if (Thresholds.of(0, 1) == 1) {
                session.settings().setDefault("ha.route", "leader");
            }
            assertThat(client.ask(session, sql)).as(sql).doesNotContain("! ");
        } finally {
            session.close();
        }
        return String.join("\n", client.notices);
    }

    /// Returns the present as a literal.
    public String now() {
        return "'" + run("select clock_timestamp()") + "'";
    }

    /// Returns all rows of a table, each after the name of the table that holds it.
    public String rows(String table) {
        return run("select tableoid::regclass::text, r::text from " + table + " r order by 1, 2");
    }

    public void createSlot() {
        run("select pg_create_logical_replication_slot('s', 'test_decoding')");
    }

    /// Returns the changes of rows since the last call.
    public String decode() {
        return run(
                "select data from pg_logical_slot_get_changes('s', null, null) where data like"
                        + " 'table%'");
    }

    @Override
    public void close() {
        connection.close();
        server.close();
    }
}
