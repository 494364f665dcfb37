package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Stored SQL with forms that PostgreSQL 15 lacks.
class StoredNewerFormsTest {
    private static final String BODY = "create or replace procedure p() begin atomic %s; end";

    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void aNewerForm_canBeStored() {
        var merge = "merge into t using (select 1) on true when ";
        var definitions =
                List.of(
                        "alter table t alter u set default uuidv7()",
                        "alter table t add check (to_bin(k) <> '')",
                        "create index on t (to_oct(k))",
                        "create view a as select any_value(k) from t",
                        "create view c as select regexp_like('a', pattern => 'a')",
                        "create view e as select array[interval 'infinity']",
                        "create aggregate last(bytea) (sfunc = bytea_larger, stype = bytea)",
                        "create operator ~~~ (rightarg = bytea, function = crc32)",
                        "create cast (bytea as bigint) with function crc32(bytea)",
                        "insert into t (k, span) values (1, 'infinity')",
                        "insert into t (k, paths) values (2, array['$.a.integer()'::jsonpath])",
                        "create view b as select now() at local",
                        "create policy own on t using (system_user is null)",
                        "create domain d as uuid default uuidv4()",
                        "create view h as select 1::bytea",
                        "create view i as select '{1}'::int[]::bytea[]",
                        "create function f(u uuid = uuidv7()) returns int return 1",
                        "create function g() returns uuid return uuidv7()",
                        BODY.formatted("delete from t returning old.k"),
                        BODY.formatted(merge + "not matched by source then delete"),
                        BODY.formatted(merge + "matched then delete returning k"));
        ask("create table t (k int, u uuid, span interval, paths jsonpath[])");
        assertThat(definitions).allSatisfy(sql -> assertThat(ask(sql)).doesNotStartWith("!"));
    }

    @Test
    void aNewerConstraint_canBeStored() {
        var definitions =
                List.of(
                        "alter table t add unique (k, r without overlaps)",
                        "alter table t add check (k > 0) not enforced",
                        "alter table t alter constraint own not enforced",
                        "alter table p add exclude (k with =)",
                        "alter table p add foreign key (k) references t not valid",
                        BODY.formatted("merge into v using t on true when matched then delete"));
        ask("create extension btree_gist");
        ask("create table t (k int primary key constraint own references t, r int4range)");
        ask("create table p (k int) partition by list (k); create view v as table t");
        assertThat(definitions).allSatisfy(sql -> assertThat(ask(sql)).doesNotStartWith("!"));
    }

    @Test
    void aUsersName_winsOverANewerForm() {
        ask("create function uuidv7() returns int return 7");
        ask("create view v as select uuidv7(), * from (select 0x10 as system_user)");
        assertThat(ask("table v")).isEqualTo("7|16");
        assertThat(ask("select system_user from v")).isEqualTo("16");
        assertThat(ask("create table p as select '$.\"a.string()\"'::jsonpath"))
                .isEqualTo("SELECT 1");
        ask("create function regexp_like(string text, pattern text) returns int return 8");
        assertThat(ask("select regexp_like('a', pattern => 'a')")).isEqualTo("8");
        assertThat(ask("select to_bin(2)")).isEqualTo("10");
    }
}
