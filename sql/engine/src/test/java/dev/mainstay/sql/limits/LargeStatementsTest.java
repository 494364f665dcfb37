package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Statements that are very long or take much memory, and notifications.
class LargeStatementsTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    private static String list(int count, String separator, String item) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> item.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(separator));
    }

    private List<String> heard() {
        var payloads = new ArrayList<String>();
        for (var next = session.context().inbox.poll();
                next != null;
                next = session.context().inbox.poll()) {
            payloads.add(next.payload());
        }
        return payloads;
    }

    @Test
    void thousandsOfOrs_useIndexes_andGiveEachRowOnce() {
        ask("create table t (a int, b int, c int, primary key (a, b)); create index on t (c)");
        ask("insert into t select i, i % 3, i from generate_series(1, 5000) i; analyze t");
        var pairs = "(a, b) in (" + list(3000, ",", "(#, # % 3)") + ")";
        var overlapping = list(1000, " or ", "a between # and # + 2 or c = #");

        assertThat(ask("select count(*) from t where " + pairs)).startsWith("3000\n");
        assertThat(ask("explain select * from t where " + pairs)).doesNotContain("Seq Scan");
        assertThat(ask("select count(*) from t where " + overlapping)).startsWith("1002\n");
        assertThat(ask("select a from t where c % 2 = 0 and (" + overlapping + ") for update"))
                .endsWith("SELECT 501\n");
        assertThat(ask("update t set c = c + 1 where " + overlapping)).isEqualTo("UPDATE 1002\n");
    }

    @Test
    void levelsThatEachUseTheOneBelowTwice_doNotDoubleThePlan() {
        ask("create table t (a bigint); insert into t values (1); set statement_timeout = '60s'");
        var merged = "select a from t";
        var grouped = merged;
        var inlined = new StringBuilder("with c0 as (select a from t)");
        var shared = new StringBuilder(inlined);
        for (int i = 1; i <= 40; i++) {
            merged = "select a + a as a from (" + merged + ") x";
            grouped = "select a + a as a from (" + grouped + ") x where a > 0 group by 1";
            inlined.append(", c%d as (select a + a as a from c%d)".formatted(i, i - 1));
            shared.append(
                    ", c%d as (select x.a + y.a as a from c%d x, c%<d y)".formatted(i, i - 1));
        }
        var last = " select a from c40";

        for (var query : List.of(merged, grouped, inlined + last, shared + last)) {
            assertThat(ask(query)).as(query).startsWith((1L << 40) + "\n");
        }
    }

    @Test
    void hiddenSortKeys_countTowardsTheLimitOfTheSelectList() {
        ask("create table t (a int)");

        assertThat(ask("select 1 from t order by " + list(1700, ",", "a + #")))
                .startsWith("! 54011");
    }

    @Test
    void planning_obeysTheStatementTimeout() {
        // Each level doubles the tree that the planner makes of it.
        var doubling = "a";
        for (int i = 0; i < 40; i++) {
            doubling = "(" + doubling + " between 0 and 1)::int";
        }
        ask("create table t (a int); set statement_timeout = 100");

        assertThat(ask("explain select " + doubling + " from t")).startsWith("! 57014");
    }

    @Test
    @Tag("long")
    void sessionThatFillsTheHeap_getsAnError_andGoesOn() {
        var answer =
                ask(
                        "do $$ declare a text[]; begin for i in 1..1000000 loop"
                                + " a[i] := repeat('x', 500000) || i; end loop; end $$");

        assertThat(answer).startsWith("! 53200");
        assertThat(ask("select 1")).startsWith("1\n");
    }

    @Test
    @Tag("long")
    void builtInThatFillsTheHeap_getsAnError_andTheSessionGoesOn() {
        var texts = "array_fill('a'::text, array[1000000])";
        var statements =
                List.of(
                        "select from jsonb_to_record(jsonb_build_object('a', %s)) x(a char(100000)[])"
                                .formatted(texts),
                        "select array_send(array_fill(repeat('x', 100000), array[1000000]))");
        for (var statement : statements) {
            assertThat(ask(statement)).as(statement).startsWith("! 53200");
            assertThat(ask("select 1")).startsWith("1\n");
        }
    }

    @Test
    void timeoutWhilePlanning_doesNotFailTheNextRun() {
        // The planner folds these constants, which usually takes longer than the timeout.
        var statement = "select length(md5(md5(repeat('x', 9000000)) || repeat('y', 9000000)))";
        ask("set statement_timeout = 10");
        ask(statement);
        ask(statement);

        try (var other = server.open(client)) {
            assertThat(client.ask(other, statement)).startsWith("32\n");
        }
    }

    @Test
    void notifyAndListen_areUndoneWithTheirSavepoint() {
        ask("listen c");
        ask("begin; notify c, 'a'; savepoint s; notify c, 'a'; notify c, 'b'; unlisten c");
        ask("listen d; rollback to s; commit");
        ask("do $$ begin notify c, 'c'; perform 1 / 0; exception when others then null; end $$");
        ask("notify c, 'e'; notify d, 'f'");

        assertThat(heard()).containsExactly("a", "e");
    }

    @Test
    void notifyOfADeferredTrigger_isDelivered() {
        ask(
                "create table t (a int); create function f() returns trigger language plpgsql as"
                        + " $$ begin notify c, 'deferred'; return null; end $$; create constraint"
                        + " trigger g after insert on t deferrable initially deferred for each row"
                        + " execute function f(); listen c");
        ask("insert into t values (1)");

        assertThat(heard()).containsExactly("deferred");
    }

    @Test
    void manyNotifications_allArrive_orFailTheirTransaction() {
        ask("listen c");
        var send =
                "select count(pg_notify('c', repeat('x', %d) || i))"
                        + " from generate_series(1, 200000) i";

        assertThat(ask(send.formatted(7000))).startsWith("! 54000");
        assertThat(ask(send.formatted(1))).startsWith("200000\n");
        assertThat(heard()).hasSize(200_000);
    }
}
