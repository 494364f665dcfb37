package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The names of NOT NULL constraints where PostgreSQL 18 is no judge: during an upgrade, and in
/// statements that were written for PostgreSQL 15.
class NotNullNamesTest {
    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());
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

    private void run(String sql) {
        assertThat(ask(sql)).as(sql).doesNotContain("!");
    }

    private String names(String table) {
        run("set ha.postgres_version = 18");
        var answer =
                ask(
                        "select string_agg(conname, ' ' order by conkey) from pg_constraint where contype = 'n' and conrelid = '%s'::regclass"
                                .formatted(table));
        run("reset ha.postgres_version");
        return answer.lines().findFirst().orElseThrow();
    }

    @Test
    void duringAnUpgrade_onlyDefaultNamesAreKept() {
        replica.setFormat(3);
        run(
                """
                create table t (a int constraint one not null, b int, c int primary key);
                alter table t add constraint two not null b; create table child () inherits (t);
                create table copied (like t); alter table t rename a to z; alter table t rename to u;
                create domain d as int constraint three not null; alter domain d rename to e
                """);
        assertThat(client.notices)
                .map(notice -> notice.split("\"", -1)[1])
                .containsExactly("one", "two");
        assertThat(ask("create table w (a int not null no inherit)")).contains("! 55000");
        assertThat(ask("alter table u add n int, add not null n not valid")).contains("! 55000");
        assertThat(ask("alter table u rename constraint u_b_not_null to x")).contains("! 55000");
        assertThat(ask("alter table u add v int generated always as (b)")).contains("! 55000");

        replica.setFormat(4);
        assertThat(names("u")).isEqualTo("u_z_not_null u_b_not_null u_c_not_null");
        run("alter table u rename to t; alter table t drop constraint u_z_not_null");
        assertThat(names("t")).isEqualTo("u_b_not_null u_c_not_null");
    }

    @Test
    void duringAnUpgrade_childrenKeepTheGenerationExpressionOfTheirParent() {
        replica.setFormat(3);
        run(
                """
                create table p (k int, g int generated always as (k) stored) partition by list (k);
                create table same (like p including generated); create table other (like same including generated);
                alter table other alter g set expression as (-k); alter table p attach partition same for values in (1)
                """);
        var changes =
                List.of(
                        "alter table only p alter g set expression as (k + 1)",
                        "alter table same alter g set expression as (k + 2)",
                        "alter table p attach partition other for values in (2)",
                        "create table own partition of p (g generated always as (0) stored)"
                                + " default");
        changes.forEach(sql -> assertThat(ask(sql)).as(sql).contains("! 55000"));

        replica.setFormat(4);
        changes.forEach(this::run);
    }

    @Test
    void aName_yieldsToEveryOtherConstraint() {
        run(
                """
                create table t (a int not null, b int constraint same not null, c int constraint same not null);
                alter table t add constraint t_a_not_null check (a > 0)
                """);
        assertThat(names("t")).isEqualTo("t_a_not_null1 same t_c_not_null");
        run("alter table t add constraint same unique (b), drop constraint t_a_not_null");
        assertThat(names("t")).isEqualTo("t_a_not_null t_b_not_null t_c_not_null");
    }

    @Test
    void dropIfExists_hitsADefaultName_onlyUnderTheRulesOf18() {
        run("create table t (a int not null); create table child () inherits (t)");
        run("alter table t drop constraint if exists t_a_not_null");
        run("set ha.postgres_version = 18; alter table t drop constraint if exists t_a_not_null");
        assertThat(names("t") + " " + names("child")).isEqualTo("t_a_not_null t_a_not_null");
        run("set ha.ddl_rules = 18; alter table t drop constraint if exists t_a_not_null");
        run("insert into t values (null); insert into child values (null)");
    }
}
