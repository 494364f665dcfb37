package dev.mainstay.sql.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Row level security where PostgreSQL is no judge: the past, `ha.changes`, and shared plans.
class RowSecurityTest {

    private static final String NOT_APPLICABLE =
            "! 42501 row-level security policies of table \"t\" cannot be applied to its past";

    /// The different plans that the engine has handed out.
    private final Set<Object> plans = Collections.newSetFromMap(new IdentityHashMap<>());

    private final TransactionManager transactions = new MemoryReplica().newTransactionManager();
    private final MemoryServer server =
            MemoryServer.over(transactions).wrapper(this::recording).start();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    /// The position at which `t` had its first rows and no policy.
    private String then = "";

    private Engine recording(Engine engine) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    try {
                        var result = method.invoke(engine, arguments);
                        if (result instanceof Prepared) {
                            plans.add(result);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        return (Engine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Engine.class}, handler);
    }

    @BeforeEach
    void createTable() {
        run(
                "create role ann; create table t (k int primary key, tenant int); grant all on t to"
                        + " public; grant history on t to public");
        run("insert into t values (1, 1), (2, 2), (3, 1)");
        then = "'" + ask("select ha.snapshot_lsn()") + "'";
        run("alter table t enable row level security");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("(?m)^(SELECT \\d+|SET|RESET)\n", "").strip();
    }

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("! ");
    }

    private String askAsAnn(String sql) {
        run("set role ann");
        var answer = ask(sql);
        run("reset role");
        return answer;
    }

    private String keysByClause() {
        return askAsAnn("select k from t for system_time as of " + then);
    }

    private String keysBySetting() {
        run("set ha.as_of = " + then);
        var answer = askAsAnn("select k from t");
        run("reset ha.as_of");
        return answer;
    }

    private String changes() {
        return askAsAnn(
                "select operation, old_values, new_values from ha.changes(%s) where operation is not null"
                        .formatted(then));
    }

    @Test
    void todaysPolicies_guardThePastOfARenamedColumn() {
        assertThat(keysByClause()).isEmpty();
        run("alter table t rename tenant to org; alter table t rename k to tenant");
        run("create policy p on t using (org = 1); delete from t");

        assertThat(keysByClause()).isEqualTo("1\n3");
        assertThat(keysBySetting()).isEqualTo("1\n3");
    }

    @Test
    void aPolicyOnANewerColumn_refusesThePast() {
        run(
                "alter table t drop tenant, add tenant int default 1; create policy p on t using"
                        + " (tenant = 1)");

        assertThat(keysByClause()).isEqualTo(NOT_APPLICABLE);
        assertThat(keysBySetting()).isEqualTo(NOT_APPLICABLE);
    }

    @Test
    void aPolicysSubquery_neverReadsThePast() {
        run("create table member as select 2 as tenant; grant select on member to ann");
        run("create policy p on t using (tenant in (table member))");
        then = "'" + ask("select ha.snapshot_lsn()") + "'";
        run("update member set tenant = 1");

        assertThat(keysByClause()).isEqualTo("1\n3");
        assertThat(keysBySetting()).isEqualTo(NOT_APPLICABLE);
    }

    @Test
    void theLastPolicies_guardADroppedTable() {
        run(
                "insert into t values (4, 1), (5, 2); alter table t owner to ann, force row level"
                        + " security");
        run("create policy p on t using (tenant = 2)");
        run("drop table t");

        assertThat(keysByClause()).isEqualTo("2");
        assertThat(keysBySetting()).isEqualTo("2");
        assertThat(changes()).isEqualTo("INSERT||{5,2}\nDROP||");
    }

    @Test
    void changes_showRowsAsTheyEnterAndLeaveThePolicy() {
        run("update t set tenant = 3 - tenant where k < 3");
        run("update t set tenant = tenant");
        run("delete from t where k < 3");
        run("create policy p on t using (tenant = 1)");

        assertThat(changes().lines())
                .containsExactly(
                        "DELETE|{1,1}|",
                        "INSERT||{2,1}",
                        "UPDATE|{2,1}|{2,1}",
                        "UPDATE|{3,1}|{3,1}",
                        "DELETE|{2,1}|");
        run("set row_security = off");
        assertThat(changes()).startsWith("! 42501 query would be affected");
    }

    @Test
    void rolesWithTheSamePolicies_shareOnePlanThatUsesTheIndex() {
        run(
                "insert into t select i, i % 100 from generate_series(4, 2000) i; create index on t"
                        + " (tenant); analyze t");
        run("create policy p on t using (tenant = current_setting('app.tenant')::int)");
        run("create role bob; create role eve; set app.tenant = 7");

        plans.clear();
        for (var role : List.of("ann", "postgres", "bob", "eve", "postgres", "ann")) {
            run("set role " + role);
            assertThat(ask("select count(*) from t"))
                    .isEqualTo(role.equals("postgres") ? "2000" : "20");
        }

        assertThat(plans).hasSize(2);
        assertThat(ask("explain table t")).contains("Index Cond: (tenant =");
    }

    @Test
    void aPolicyThatIsSplitIntoIndexScans_stillPrecedesTheQuerysConditions() {
        run("alter table t add shown bool; create index on t (tenant)");
        run("insert into t select i, i, i <> 5 from generate_series(4, 2000) i; analyze t");
        run("create policy p on t using (k = 1 or (tenant = 5 and shown)); set role ann");

        assertThat(ask("select k from t where 4 / (k - 5) < 0")).isEqualTo("1");
    }

    @Test
    void aVirtualColumn_isNotComputedForRowsThatABarrierViewHides() {
        run(
                """
                create table cards (tenant int, pin text, n int generated always as (pin::int) virtual);
                insert into cards values (1, '12'), (2, 'hidden');
                create view pins with (security_barrier) as select n from cards where tenant = 1\
                """);

        assertThat(ask("select * from pins where n > 0")).isEqualTo("12");
        assertThat(
                        ask(
                                "merge into pins using (values (12)) v on n > column1 when matched"
                                        + " then delete"))
                .isEqualTo("MERGE 0");
        assertThat(ask("delete from pins where n > 0")).isEqualTo("DELETE 1");
    }

    /// Returns the estimated and the counted rows of a plan, and what the scans have fetched.
    private List<String> figures(String query) {
        var plan =
                ask(
                        """
                        begin; explain (analyze, timing off, summary off) %s;
                        select seq_tup_read, idx_tup_fetch from pg_stat_xact_user_tables
                          where relname = 'notes';
                        rollback\
                        """
                                .formatted(query));
        assertThat(plan).doesNotContain("! ");
        return plan.lines()
                .filter(line -> !line.matches(" *(Filter|Order By|Sort Key): .*"))
                .toList();
    }

    @Test
    void explain_saysNothingAboutTheValuesOfHiddenRows() {
        run(
                """
                create extension pg_trgm; create extension vector;
                create table notes (k int primary key, tenant int, body text, n numeric, tags int[], v vector(2));
                insert into notes select i, 1, md5(i::text), 100 + i, array[100 + i], array[i, 0]
                  from generate_series(1, 300) i;
                insert into notes select i, 2, 'merger', 7, '{7}', '[1, -0.5]' from generate_series(301, 340) i;
                create index on notes (body text_pattern_ops); create index on notes (upper(body));
                create index on notes (n); create index on notes (k) where body like '%erge%';
                create index on notes using gin (body gin_trgm_ops); create index on notes using gin (tags);
                create index on notes using hnsw (v vector_l2_ops);
                create statistics on body, n from notes; analyze notes; grant select on notes to ann;
                alter table notes enable row level security; create policy p on notes using (tenant = 1);
                set role ann; set enable_seqscan = off; set enable_sort = off\
                """);

        for (var probe :
                List.of(
                        List.of("where body like '%s%%'", "merg", "picn"),
                        List.of("where body like '%%%s%%'", "erge", "icni"),
                        List.of("where body ~ '%s'", "erge", "icni"),
                        List.of("where upper(body) = '%s'", "MERGER", "PICNIC"),
                        List.of("where n = %s", "7", "8"),
                        List.of("where n in (%s, 9)", "7", "8"),
                        List.of("where n < %s", "8", "6"),
                        List.of("where n = %s and body = 'merger'", "7", "8"),
                        List.of("where k = 1 or tags @> '{%s}'", "7", "8"),
                        List.of("order by v <-> '[1, %s]' limit 2", "-0.5", "50"))) {
            var query = "select k from notes " + probe.getFirst();
            assertThat(figures(query.formatted(probe.get(1))))
                    .as(query)
                    .isEqualTo(figures(query.formatted(probe.get(2))));
        }
        assertThat(ask("explain select k from notes order by v <-> '[1, 1]' limit 2"))
                .contains("notes_v_idx");
    }
}
