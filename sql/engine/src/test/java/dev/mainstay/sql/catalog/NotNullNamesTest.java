package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The names of NOT NULL constraints where PostgreSQL 18 is no judge: in statements that were
/// written for PostgreSQL 15.
class NotNullNamesTest {
    private final MemoryServer server = new MemoryServer();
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
    void defaultNames_whichAreNotStored_outlastARename() {
        run("create table u (a int not null, b int not null, c int primary key)");
        run("alter table u rename to t; alter table t drop constraint u_a_not_null");
        assertThat(names("t")).isEqualTo("u_b_not_null u_c_not_null");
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
        run("set ha.postgres_version = 18; set ha.ddl_rules = auto");
        assertThat(client.ask(session, "alter table t drop constraint if exists t_a_not_null"))
                .startsWith("! 55000");
        assertThat(names("t") + " " + names("child")).isEqualTo("t_a_not_null t_a_not_null");
        run("set ha.ddl_rules = 18; alter table t drop constraint if exists t_a_not_null");
        run("insert into t values (null); insert into child values (null)");
    }
}
