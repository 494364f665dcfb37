package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.TwoSessions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which snapshot a portal reads when other statements run between its Bind and its Execute.
class BoundPortalsTest {
    private final TwoSessions sessions = new TwoSessions();

    @BeforeEach
    void fill() {
        sessions.ask(
                "create table t (id int primary key, v int); insert into t values (1, 0), (2, 0)");
        sessions.ask("begin");
    }

    @AfterEach
    void close() {
        sessions.close();
    }

    private void bind(String sql) {
        assertThat(sessions.send(() -> sessions.bind("p", sql))).isEmpty();
    }

    private String execute(long max) {
        return sessions.send(() -> sessions.execute("p", max));
    }

    @Test
    void query_seesNoWriteAfterItsBind() {
        bind("select id, v from t order by id");
        sessions.ask("update t set v = 1");
        sessions.askOther("insert into t values (3, 0)");

        assertThat(execute(0)).isEqualTo("1|0\n2|0\nSELECT 2\n");
    }

    @Test
    void suspendedQuery_opensItsSubplansUnderItsOwnSnapshot() {
        bind("select (select v from t where id = g) from generate_series(1, 2) g");
        assertThat(execute(1)).isEqualTo("0\n");
        sessions.ask("update t set v = 1");

        assertThat(execute(0)).isEqualTo("0\nSELECT 1\n");
        assertThat(sessions.ask("select sum(v) from t")).startsWith("2\n");
    }

    @Test
    void suspendedQuery_followsTheRoleAndTheSettings() {
        sessions.ask("create role ann; set app.tenant = 'a'");
        bind("select current_user = 'ann', upper(current_setting('app.tenant')) from t");
        assertThat(execute(1)).isEqualTo("f|A\n");
        sessions.ask("set role ann; set app.tenant = 'b'");

        assertThat(execute(0)).isEqualTo("t|B\nSELECT 1\n");
    }

    @Test
    void suspendedQuery_followsFunctionsAndEnumLabels() {
        var function =
                "create or replace function f() returns int stable language plpgsql"
                        + " as 'begin return %d; end'";
        sessions.ask("create type mood as enum ('ok'); " + function.formatted(1));
        bind("select f(), 'ok'::mood, array['ok'::mood] from t");
        assertThat(execute(1)).isEqualTo("1|ok|{ok}\n");
        sessions.ask("alter type mood rename value 'ok' to 'fine'; " + function.formatted(2));

        assertThat(execute(0)).isEqualTo("2|fine|{fine}\nSELECT 1\n");
    }

    @Test
    void write_takesItsSnapshotAtExecute() {
        bind("update t set v = 5");
        sessions.askOther("insert into t values (3, 0)");

        assertThat(execute(0)).isEqualTo("UPDATE 3\n");
    }

    @Test
    void write_maintainsAnIndexThatWasCreatedAfterItsBind() {
        bind("insert into t values (3, 7)");
        sessions.ask("create index on t (v); set enable_seqscan = off");
        execute(0);

        assertThat(sessions.ask("select id from t where v = 7")).isEqualTo("3\nSELECT 1\n");
    }

    @Test
    void boundQuery_keepsDdlOffItsTable() {
        bind("select * from t");

        assertThat(sessions.ask("truncate t")).startsWith("! 55006");
    }

    @Test
    void fetch_startsABoundWrite() {
        bind("delete from t where id = 2 returning id");

        assertThat(sessions.ask("fetch all p")).isEqualTo("2\nFETCH 1\n");
    }

    @Test
    void suspendedFetch_keepsItsRows_whenTheCursorMovesOrCloses() {
        sessions.ask("declare c cursor for select generate_series(1, 5)");
        bind("fetch 3 from c");
        assertThat(execute(1)).isEqualTo("1\n");
        assertThat(sessions.ask("fetch c")).isEqualTo("4\nFETCH 1\n");
        sessions.ask("close c");

        assertThat(execute(0)).isEqualTo("2\n3\nFETCH 2\n");
    }

    @Test
    void cursorOverThePast_staysThere_afterTheSettingIsReset() {
        sessions.ask("commit");
        sessions.ask(
                "create function total() returns bigint stable set work_mem = '1MB' language"
                        + " plpgsql as 'begin return (select sum(v) from t); end'");
        var point = sessions.ask("select clock_timestamp()").lines().findFirst().orElseThrow();
        sessions.ask("update t set v = 1");
        sessions.ask("begin; set local ha.as_of = '" + point + "'");
        sessions.ask(
                "declare c cursor with hold for select total(), (select v from t where id = g) from"
                        + " generate_series(1, 2) g");
        assertThat(sessions.ask("set local ha.as_of = ''; select total()")).contains("\n2\n");
        assertThat(sessions.ask("fetch c")).isEqualTo("0|0\nFETCH 1\n");
        assertThat(sessions.ask("update t set v = 2; commit")).isEqualTo("UPDATE 2\nCOMMIT\n");

        assertThat(sessions.ask("fetch c")).isEqualTo("0|0\nFETCH 1\n");
    }
}
