package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.support.Await;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The views `ha.statement_*`, in a cluster whose member `old` runs release 0.3 and whose member
/// `dead` does not answer.
class StatementDetailsTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final List<Integer> answerBytes = new ArrayList<>();
    private final MemoryServer server =
            MemoryServer.over(replica.newTransactionManager()).cluster(cluster()).start();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    private Cluster cluster() {
        var own = new OneNodeCluster(replica, List.of(), () -> server.sessions());
        return (Cluster)
                Proxy.newProxyInstance(
                        Cluster.class.getClassLoader(),
                        new Class<?>[] {Cluster.class},
                        (_, method, arguments) -> {
                            if (!method.getName().equals("ask")) {
                                return method.invoke(own, arguments);
                            }
                            var answer =
                                    own.ask("n1", (MemberRequest) arguments[arguments.length - 1]);
                            answerBytes.add(answer.length);
                            return arguments.length == 2
                                    ? answer
                                    : new TreeMap<>(
                                            Map.of(
                                                    "n1",
                                                    answer,
                                                    "old",
                                                    new byte[1],
                                                    "dead",
                                                    new byte[0]));
                        });
    }

    @BeforeEach
    void createTable() {
        ask("create table t (k int primary key, v text)");
        ask("insert into t select n, 'v' || n from generate_series(1, 500) n; analyze t");
        ask("create extension pg_stat_statements");
        ask("select from t");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    /// Returns the answer without its last tag.
    private String ask(String sql) {
        var answer = client.ask(session, sql).strip();
        assertThat(answer).doesNotContain("! ");
        return answer.substring(0, Math.max(0, answer.lastIndexOf('\n')));
    }

    /// Reads a view's rows for the statements that begin with a text.
    private String details(String columns, String view, String start, String rest) {
        return ask(
                "select %s from ha.%s natural join ha.statement_texts where starts_with(query, '%s') %s"
                        .formatted(columns, view, start, rest));
    }

    @Test
    void aChangeOfPlan_isRecorded_withoutConstants() {
        ask("select k from t where v = 'secret'");
        ask("select k from t where v = 'v7'");
        ask("create index by_v on t (v)");
        ask("select k from t where v = 'v8'");

        assertThat(details("calls, plan", "statement_plans", "select k", "order by first_call"))
                .containsSubsequence("2|Seq Scan on t", "1|Index", "using by_v")
                .doesNotContain("secret", "v7", "v8");
        assertThat(
                        details(
                                "step, sum(calls), sum(rows)",
                                "statement_history",
                                "select k",
                                "group by 1 order by 1"))
                .isEqualTo("hour|3|2\nminute|3|2");
    }

    @Test
    void noKindOfConstant_reachesAPlan() {
        ask("create index on t (v text_pattern_ops)");
        ask(
                """
                select 1 from t a join t b on a.k = b.k + 424242
                where a.v like 'secret%' and b.v in ('secret', upper('secret')) and b.k <> 424242
                and json_value(b.v::jsonb, '$.secret' default 'secret' on empty) is null
                order by a.v || 'secret'
                """);

        assertThat(details("plan", "statement_plans", "select $1 from t a", ""))
                .contains("JSON_VALUE", "?")
                .doesNotContainIgnoringCase("secret")
                .doesNotContain("424242", "secres", "secreu");
    }

    @Test
    void thePlan_isThatOfTheClientsStatement_howeverItIsRun() {
        ask(
                "create function f() returns bigint language plpgsql as 'begin return (select"
                        + " count(*) from t); end'");
        ask("select f()");
        ask("prepare p as delete from t where k = $1; execute p(1)");
        ask("update t set v = 'new' where k = 2");
        ask("do 'begin perform from t; end'");
        session.parse("a", "select v from t where k = 3", List.of());
        session.parse("b", "select max(v) from t", List.of());
        for (var name : List.of("a", "b")) {
            session.bind(name, name, new NoArguments(), new short[0]);
        }
        session.execute("a", 0);
        session.execute("b", 0);
        session.sync();

        var top = "split_part(plan, '  ', 1)";
        assertThat(details(top, "statement_plans", "select f()", "")).isEqualTo("Result");
        assertThat(details(top, "statement_plans", "prepare p", "")).isEqualTo("Delete on t");
        assertThat(details(top, "statement_plans", "update t", "")).isEqualTo("Update on t");
        assertThat(details(top, "statement_plans", "select v", ""))
                .isEqualTo("Index Scan using t_pkey on t");
        assertThat(details(top, "statement_plans", "select max", "")).isEqualTo("Aggregate");
        assertThat(details("count(*)", "statement_plans", "do", "")).isEqualTo("0");
    }

    private static final class NoArguments implements BoundArguments {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public Object read(int index, PgType type, Formats formats) {
            throw new AssertionError("there is none");
        }
    }

    @Test
    void anotherPartition_isNoOtherPlan() {
        ask("create table p (k int primary key) partition by list (k)");
        for (int k = 0; k < 3; k++) {
            ask("create table p%d partition of p for values in (%d)".formatted(k, k));
        }
        ask(
                "select * from p where k = 0; select * from p where k = 1; select * from p where k"
                        + " = 2");

        assertThat(details("calls", "statement_plans", "select * from p", "")).isEqualTo("3");
    }

    @Test
    void aPlanWhoseTextWouldGrowExponentially_isCutShort() {
        var query = "select k from t";
        for (int i = 0; i < 40; i++) {
            query = "select k | k as k from (" + query + " offset 0) s";
        }
        ask("select count(*) from (" + query + " offset 0) s where k > 0");

        assertThat(
                        details(
                                "plan like '%...%', length(plan) < 33000",
                                "statement_plans", "select count(*) from (", ""))
                .isEqualTo("t|t");
    }

    @Test
    void longStatements_areKeptWhole_toldApartByTheirEnds_andFetchedInPages() {
        var start = "select /*" + "x".repeat(100_000) + "*/ 1 as c";
        for (int i = 10; i < 40; i++) {
            ask(start + i);
        }
        ask("select 1 as cut, '" + "secret".repeat(50_000) + "'");
        answerBytes.clear();

        assertThat(
                        ask(
                                "select count(distinct right(query, 3)), min(length(query)) from"
                                        + " ha.statement_texts where query like 'select /*%'"))
                .isEqualTo("30|" + (start.length() + 3));
        assertThat(answerBytes).hasSizeGreaterThan(2).allMatch(bytes -> bytes < 1_300_000);
        var id = ask("select queryid from ha.statement_texts where query like '% as cut%'");
        answerBytes.clear();
        assertThat(ask("select query from ha.statement_texts where queryid = " + id))
                .isEqualTo("select $1 as cut, ...");
        assertThat(answerBytes).singleElement().matches(bytes -> bytes < 200);
    }

    @Test
    void aCallThatHasNeverEnded_hasItsWaits_butNoTotals() throws Exception {
        ask("begin; update t set v = 'held' where k = 1");
        session.idle();
        try (var other = server.connect()) {
            var waiting = new FutureTask<>(() -> other.ask("delete from t where k = 1"));
            Thread.startVirtualThread(waiting);
            Await.until("the DELETE waits", other::isBlocked);
            server.sessions().sampleWaits(100);
            server.sessions().sampleWaits(50);

            assertThat(
                            details(
                                    "wait_event_type, sum(sampled_time)",
                                    "statement_waits",
                                    "delete",
                                    "and step = 'hour' group by 1"))
                    .isEqualTo("Lock|150");
            assertThat(ask("select count(*) from pg_stat_statements where query like 'delete%'"))
                    .isEqualTo("0");
            assertThat(details("count(*)", "statement_waits", "update", "")).isEqualTo("0");
            ask("rollback");
            waiting.get();
        }
    }

    @Test
    void aStatementThatIsNotTracked_isNotSampled() {
        ask("set pg_stat_statements.track_utility = off; do 'begin end'");
        server.sessions().sampleWaits(100);
        ask("select 1 as tracked");
        server.sessions().sampleWaits(100);

        assertThat(details("distinct query", "statement_waits", "", ""))
                .isEqualTo("select $1 as tracked");
    }

    @Test
    void aRole_seesOnlyTheStatementsThatPgStatStatementsShowsIt() {
        ask("select from t; create role clerk; create role monitor in role pg_monitor");
        ask("set role clerk; select 1 as own");
        var views = List.of("statement_texts", "statement_history", "statement_plans");
        var owners = "select string_agg(distinct pg_get_userbyid(userid), ' ') from ha.";

        assertThat(views).allSatisfy(view -> assertThat(ask(owners + view)).isEqualTo("clerk"));
        ask("set role monitor");
        assertThat(views)
                .allSatisfy(view -> assertThat(ask(owners + view)).contains("clerk", "postgres"));
    }

    @Test
    void aSilentMember_hasARowWithItsName_andAnOldOneHasNone() {
        assertThat(
                        ask(
                                "select member, count(queryid) from ha.statement_plans where member"
                                        + " <> 'n1' group by 1"))
                .isEqualTo("dead|0");
    }
}
