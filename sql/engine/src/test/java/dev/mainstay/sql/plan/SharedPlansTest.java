package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which statements share a plan. `scripts/dml/shared-plans.txt` has their answers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedPlansTest {
    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeAll
    void createTables() {
        var answer =
                client.ask(
                        session,
                        """
                        create table t (k int primary key, owner int, state int, v varchar(3), i interval);
                        create index on t (owner);
                        create index on t (state);
                        insert into t select g, g / 2, greatest(g, 900) from generate_series(1, 1000) g;
                        create table partial (k int primary key, owner int);
                        create index on partial (owner);
                        create index on partial (k) where owner = 1;
                        create table guarded (k int primary key);
                        alter table guarded enable row level security;
                        create table parted (k int primary key) partition by hash (k);
                        create table part partition of parted for values with (modulus 1, remainder 0);
                        create view shown as select * from t;
                        create schema hidden;
                        create table hidden.t (k int primary key);
                        create role guest;
                        analyze t
                        """);
        assertThat(answer).doesNotContain("!");
    }

    @AfterAll
    void close() {
        session.close();
        server.close();
    }

    /// Parses a statement with a number in place of each `#`, and returns its plan.
    private PlannedStatement plan(String name, String form, int number) {
        session.parse(name, form.replace("#", String.valueOf(number)), List.of());
        var prepared = session.context().statements.get(name).compiled.prepared();
        session.sync();
        return (PlannedStatement) Objects.requireNonNull(prepared);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select v from t where k = #",
                "select * from t where t.k = '#' and v is null order by 1 limit 1 for update",
                "select v from t where owner = # order by k",
                "select v from t where k in (#, 1#)",
                "update t set owner = owner + -#, v = 'a#' where k = # and state >= #",
                "insert into t values (#, default, #.5, '#'), (1#, 1, 1, '#')",
                "insert into t values (#, null) on conflict do nothing returning k",
                "delete from t where k = 300000000#",
            })
    void shortStatements_shareAPlan(String form) {
        var _ = plan("", form, 1);
        var second = plan("", form, 2);
        var third = plan("", form, 3);

        assertThat(third.plan()).isSameAs(second.plan());
        assertThat(third.parameterTypes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select v from t where state = #",
                "select v from t where owner > #",
                "select v from t where v like '#%'",
                "select v from t where k = # and 1 / owner > 0",
                "select k from partial where owner = #",
                "select k from guarded where k = #",
                "select k from parted where k = #",
                "update shown set v = '#' where k = #",
                "update t set i = '#' where k = #",
                "explain select v from t where k = #",
            })
    void statements_whoseConstantsMayMatter_havePlansOfTheirOwn(String form) {
        for (int number = 1; number <= 3; number++) {
            assertThat(plan("", form, number).constants()).isNull();
        }
    }

    @Test
    void explainExecute_showsTheConstantsOfANamedStatement() {
        for (int number = 1; number <= 3; number++) {
            var _ = plan("s" + number, "select owner from t where k = #", number);
        }
        assertThat(client.ask(session, "explain execute s3")).contains("k = 3");
    }

    @Test
    void aParameterOfTheClient_staysOne() {
        for (int number = 1; number <= 3; number++) {
            var planned = plan("", "select $1::int from t where k = #", number);
            assertThat(planned.parameterTypes()).hasSize(1);
        }
    }

    @Test
    void aBadLiteral_isReportedAtItsOwnPosition() {
        var form = "update t set v = '%s' where k = '%s'";
        session.query(form.formatted("a", "1"));
        session.query(form.formatted("b", "2"));

        assertFailsAt(form.formatted("abc", "x"), "'x'");
    }

    @Test
    void aSchemaWithoutUsage_failsTheParse() {
        session.query("select k from hidden.t where k = 1");
        session.query("select k from hidden.t where k = 2");
        session.query("set role guest");
        try {
            assertThatThrownBy(() -> plan("", "select k from hidden.t where k = #", 3))
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            e -> assertThat(session.fail(e).code()).isEqualTo("42501"));
        } finally {
            session.query("reset role");
        }
    }

    @Test
    void aNewSession_runsAFunctionWithThePlanThatAnotherHasMade() {
        var plans = new ArrayList<Object>();
        try (var watched =
                MemoryServer.over(MemoryReplica.standalone())
                        .wrapper(engine -> recordingRoutinePlans(engine, plans))
                        .start()) {
            for (var sql :
                    List.of(
                            "create table t (k int primary key)",
                            "create function f(a int) returns void language plpgsql as 'begin"
                                    + " delete from t where k = a; end'",
                            "select f(1)",
                            "select f(2)")) {
                try (var connection = watched.connect()) {
                    assertThat(connection.ask(sql)).doesNotContain("!");
                }
            }
        }
        assertThat(plans)
                .hasSizeGreaterThan(1)
                .allSatisfy(plan -> assertThat(plan).isSameAs(plans.getFirst()));
    }

    private static Engine recordingRoutinePlans(Engine engine, List<Object> plans) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    var result = method.invoke(engine, arguments);
                    if (method.getName().equals("prepare")
                            && arguments[2] instanceof VariableResolver) {
                        plans.add(result);
                    }
                    return result;
                };
        return (Engine)
                Proxy.newProxyInstance(
                        Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, handler);
    }

    private void assertFailsAt(String sql, String part) {
        assertThatThrownBy(() -> session.query(sql))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e ->
                                assertThat(session.fail(e).fields().position())
                                        .isEqualTo(sql.indexOf(part) + 1));
    }
}
