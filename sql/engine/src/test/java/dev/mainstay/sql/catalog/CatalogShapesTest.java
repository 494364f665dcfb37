package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Sessions with different values of `ha.postgres_version`, which share one database.
class CatalogShapesTest {
    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session at15 = open("15");
    private final Session at18 = open("18");

    @AfterEach
    void close() {
        at15.close();
        at18.close();
        server.close();
    }

    private Session open(String version) {
        var session = server.open(client);
        session.settings().setDefault("ha.postgres_version", version);
        return session;
    }

    private String ask(Session session, String sql) {
        return client.ask(session, sql).lines().findFirst().orElse("");
    }

    private void run(Session session, String sql) {
        assertThat(client.ask(session, sql)).doesNotContain("!");
    }

    private void assertBothAnswer(String sql, String answer) {
        assertThat(ask(at15, sql)).isEqualTo(answer);
        assertThat(ask(at18, sql)).isEqualTo(answer);
    }

    @Test
    void theSameText_getsThePlanAndTheRowsOfItsOwnShape() {
        var star = "select * from pg_auth_members where roleid = 3374";
        var sum = "select sum(relnatts) from pg_class where relname::text ~ '^pg_(class|stat_io)$'";
        for (int round = 0; round < 3; round++) {
            assertThat(ask(at15, star)).isEqualTo("3374|3373|10|f");
            assertThat(ask(at18, star)).endsWith("|3374|3373|10|f|t|t");
            assertThat(ask(at15, sum)).isEqualTo("33");
            assertThat(ask(at18, sum)).isEqualTo("54");
        }
        assertThat(ask(at15, "select conenforced from pg_constraint")).startsWith("! 42703");
        assertThat(ask(at15, "table pg_stat_io")).startsWith("! 42P01");
        assertThat(ask(at18, "table pg_catalog_18.pg_class")).startsWith("! 42P01");
    }

    @Test
    void aPreparedStatement_followsASet_butKeepsItsResultColumns() {
        run(at15, "prepare one as select relnatts from pg_class where oid = 1259");
        run(at15, "prepare star as table pg_auth_members");
        run(at15, "begin; set local ha.postgres_version = 18");

        assertThat(ask(at15, "execute one")).isEqualTo("34");
        assertThat(ask(at15, "execute star")).contains("must not change result type");
        run(at15, "rollback");
        assertThat(ask(at15, "execute one")).isEqualTo("33");
        assertThat(ask(at15, "show server_version_num")).startsWith("15");
    }

    @Test
    void aView_keepsTheColumnsWithWhichItWasMade() {
        var query =
                " as select *, to_jsonb(m) ? 'oid' as has from pg_auth_members m where roleid ="
                        + " 3374";
        run(at15, "create view v15" + query);
        run(at18, "create view v18" + query);
        run(at18, "create view cached as select min(attcacheoff) from pg_attribute");

        assertBothAnswer("table v15", "3374|3373|10|f|f");
        assertBothAnswer("select roleid, set_option, has from v18", "3374|t|t");
        assertBothAnswer("table cached", "-1");
        assertBothAnswer("select pg_get_viewdef('v18') ~ 'FROM pg_auth_members m'", "t");
    }

    @Test
    void aFunction_worksInTheShapeForWhichItWasNotWritten() {
        run(
                at15,
                """
                create table t (a int check (a > 0));
                create function tables() returns setof pg_stat_user_tables stable language sql
                    as 'select * from pg_stat_user_tables';
                create function kind(c pg_class) returns "char" language sql as 'select c.relkind';
                create function cached() returns int language plpgsql
                    as 'begin return (select min(attcacheoff) from pg_attribute); end'
                """);
        run(
                at18,
                """
                create function checks() returns setof pg_constraint language plpgsql
                    as 'begin return query select * from pg_constraint; end';
                create function io() returns bigint language sql as 'select count(*) from pg_stat_io'
                """);

        assertBothAnswer("select n_tup_ins from tables() where relname = 't'", "0");
        assertBothAnswer("select kind(c) from pg_class c where relname = 't'", "r");
        assertBothAnswer("select cached()", "-1");
        assertBothAnswer("select conenforced from checks() where conname = 't_a_check'", "t");
        assertBothAnswer("select io()", "0");
        assertBothAnswer(
                "select information_schema._pg_truetypid(a.*, t.*) from pg_attribute a join pg_type"
                        + " t on t.oid = atttypid where attrelid = 't'::regclass and attnum = 1",
                "23");
        assertThat(ask(at18, "show ha.postgres_version")).isEqualTo("18");
    }
}
