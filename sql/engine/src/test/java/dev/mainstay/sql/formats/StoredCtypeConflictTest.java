package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.catalog.Collation;
import org.junit.jupiter.api.Test;

/// Release 0.4 stored expressions in which the first of two collations decides about case.
class StoredCtypeConflictTest {

    @Test
    void storedExpressions_keepTheirValues_andNewOnesAreRefused() {
        try (var server = new MemoryServer();
                var session = server.connect()) {
            session.ask(
                    """
                    create table t (wide text collate "C.utf8", narrow text collate "C.utf8",
                        g text generated always as (upper(wide || narrow)) stored);
                    create index i on t (upper(wide || narrow));
                    create view v as select upper(wide || narrow) from t;
                    create function f() returns text return (select upper(wide || narrow) from t)
                    """);
            new OldData(server).changeColumns("narrow", one -> one.withCollation(Collation.C));

            assertThat(session.ask("insert into t values ('é', 'é') returning g")).startsWith("ÉÉ");
            assertThat(session.ask("select *, f() from v")).startsWith("ÉÉ|ÉÉ");
            assertThat(session.ask("create index on t (lower(wide || narrow))")).contains("42P22");
            assertThat(
                            session.ask(
                                    """
                                    select pg_get_viewdef('v'), pg_get_indexdef('i'::regclass);
                                    select pg_get_functiondef('f'::regproc);
                                    select pg_get_expr(adbin, adrelid) from pg_attrdef;
                                    reindex table t; alter table t rename wide to other
                                    """))
                    .doesNotContain("! ");
        }
    }

    @Test
    void theScriptOfADump_isRefusedLikeAnyOther() {
        try (var server = new MemoryServer();
                var session = server.connect()) {
            var dump =
                    """
                    set client_encoding = utf8; set standard_conforming_strings = on; set xmloption = content;
                    create table t (a text collate "C.utf8", b text collate "C");
                    create index on t (upper(a || b))
                    """;
            assertThat(session.ask(dump)).contains("! 42P22");
        }
    }
}
