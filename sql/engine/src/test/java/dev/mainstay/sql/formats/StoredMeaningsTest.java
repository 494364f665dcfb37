package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.session.DumpGuardTest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What `scripts/routine/stored-meanings.txt` cannot show: the texts of earlier releases, and
/// dumps.
class StoredMeaningsTest {

    private static final String GENERIC =
            "create function f(anyelement) returns text immutable language sql as 'select"
                    + " ''any''';";
    private static final String EXACT =
            "create function f(int) returns text immutable return 'int';";

    private final MemoryServer server = new MemoryServer();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aCallWithoutABinding_getsOne_whenAnOverloadIsCreated() {
        try (var client = server.connect()) {
            client.ask(GENERIC + "create table t (kind text default f(1))");
            new OldData(server)
                    .changeColumns("kind", column -> column.withDefaultText("public.f(1)"));
            assertThat(client.ask(EXACT)).doesNotContain("!");
            assertThat(client.ask("insert into t default values returning kind, f(1)"))
                    .startsWith("any|int");
        }
    }

    @Test
    void aCastToText_appliesToNewConcatenationsAndQuotes_andNotToStoredOnes() {
        var calls =
                " as select s || '!' a, '!' || s b, quote_literal(s), quote_nullable(s) from t;";
        var plain = "fine!|!fine|'fine'|'fine'";
        var labeled = "Fine!|!Fine|'Fine'|'Fine'";
        try (var client = server.connect()) {
            client.ask(
                    "create type mood as enum ('fine'); create table t as select 'fine'::mood s;"
                            + "create function label(mood) returns text return 'Fine';"
                            + ("create view older" + calls)
                            + "create cast (mood as text) with function label(mood);"
                            + ("create view newer" + calls));
            for (var view : List.of("older", "newer")) {
                var definition = "select replace(pg_get_viewdef('" + view + "'), chr(10), '')";
                var dumped = client.ask(definition).lines().findFirst().orElseThrow();
                client.ask("create view restored_" + view + " as " + dumped);
            }

            assertThat(client.ask("table older")).startsWith(plain);
            assertThat(client.ask("table restored_older")).startsWith(plain);
            assertThat(client.ask("table newer")).startsWith(labeled);
            assertThat(client.ask("table restored_newer")).startsWith(labeled);
        }
    }

    @Test
    void theTextOfADump_callsTheSameOverloads() {
        try (var client = server.connect()) {
            client.ask(
                    GENERIC
                            + "create operator ! (function = f, rightarg = anyelement);"
                            + "create view v as select f(1) as a, !1 as b;"
                            + EXACT
                            + "create operator ! (function = f, rightarg = int)");
            var definition = "select replace(pg_get_viewdef('v'), chr(10), '')";
            assertThat(client.ask(definition)).doesNotContain("/*");
            client.ask("begin");
            client.ask(DumpGuardTest.TABLES);
            var dumped = client.ask(definition).lines().findFirst().orElseThrow();
            client.ask("commit; create view restored as " + dumped);
            assertThat(client.ask("select *, f(1), !1 from restored"))
                    .startsWith("any|any|int|int");
        }
    }
}
