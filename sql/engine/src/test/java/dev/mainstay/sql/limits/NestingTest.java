package dev.mainstay.sql.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Values and definitions at the limits of `Nesting` work, and one level more is refused.
class NestingTest {

    private static final String TOO_DEEP = "! 54001 stack depth limit exceeded\n";

    private final MemoryServer server = new MemoryServer();
    private final Server.Connection session = server.connect();

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return SqlThreads.call("test", () -> session.ask(sql));
    }

    private static String nested(String before, String inside, String after, int levels) {
        return before.repeat(levels) + inside + after.repeat(levels);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "json; [; 1; ]; 1000",
                "jsonb; [; 1; ]; 1000",
                "jsonb; {\"a\":; 1; }; 1000",
                "jsonpath; ''; $; +1; 4999",
                "jsonpath; ''; $; .a; 4999",
                "jsonpath; -(; $; ); 4999",
                "tsquery; !; a; ''; 10000",
                "tsquery; a<->(; a; ); 10000",
                "tsquery; ''; a; <->a; 10000"
            })
    void theDeepestValue_isStoredAndItsTextRestored_butOneLevelMoreIsRefused(
            String type, String before, String inside, String after, int levels) {
        ask("create table t (v %s, a %<s[])".formatted(type));
        var insert = "insert into t select v, array[v] from cast('%s' as " + type + ") v";

        assertThat(ask(insert.formatted(nested(before, inside, after, levels + 1))))
                .isEqualTo(TOO_DEEP);
        assertThat(ask(insert.formatted(nested(before, inside, after, levels))))
                .isEqualTo("INSERT 0 1\n");
        assertThat(ask("select v::text::%s::text = a[1]::text from t".formatted(type)))
                .startsWith("t\n");
        assertThat(ask("analyze t; delete from t")).endsWith("DELETE 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jsonb_build_array(b)",
                "jsonb_build_object('a', b)",
                "jsonb_set('[0]', '{0}', b)",
                "jsonb_insert('{}', '{a}', b)",
                "b || '1'",
                "jsonb_agg(b)",
                "jsonb_object_agg('a', b)",
                "jsonb_path_query_array(b, '$')",
                "to_jsonb(array[b])",
                "to_jsonb(row(j))",
                "json_build_array(j)",
                "json_build_object('a', b)",
                "json_agg(j)",
                "json_object_agg('a', j)",
                "to_json(array[j])",
                "row_to_json(row(j))"
            })
    void functions_buildJsonUpToTheLimit(String call) {
        ask("create table t (n int, j json, b jsonb)");
        for (int levels : new int[] {999, 1000}) {
            var text = nested("{\"[\\\"\":", "1", "}", levels);
            ask("insert into t values (%d, '%s', '%<s')".formatted(levels, text));
        }
        var query = "select (" + call + ")::text::jsonb is null from t where n = ";

        assertThat(ask(query + 999)).startsWith("f\n");
        assertThat(ask("select " + call + " is null from t where n = 1000")).isEqualTo(TOO_DEEP);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "(repeat('[', 990) || repeat(']', 990))::jsonb; jsonb_build_array(v); 10",
                "(repeat('!', 9998) || 'a')::tsquery; !! v; 2",
                "(repeat('!', 9998) || 'a')::tsquery; v <-> 'a'; 2",
                "row(1); row(v); 999"
            })
    void recursiveQueries_wrapValuesUpToTheLimit(String first, String next, int times) {
        var query =
                "with recursive r(n, v) as (select 0, %s union all select n + 1, %s from r where n"
                        + " < %d) select max(n) from r where v is not null";

        assertThat(ask(query.formatted(first, next, times))).startsWith(times + "\n");
        assertThat(ask(query.formatted(first, next, times + 1))).isEqualTo(TOO_DEEP);
    }

    @Test
    void aListOfWords_isOneLevel() {
        assertThat(ask("select numnode((repeat('a|', 50000) || 'a')::tsquery || 'b')"))
                .startsWith("100003\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create view v as select %s as x from t",
                "alter table t add check (%s > 0)",
                "alter table t add g int generated always as (%s) stored",
                "create index on t ((%s))",
                "create policy p on t using (%s > 0)",
                "create function f(a int) returns int return %s"
            })
    void aDefinitionBeyondTheLimit_isRefused_althoughAStatementMayBeAsDeep(String definition) {
        var chain = "a" + " + 1".repeat(3000);
        ask("create table t (a int); insert into t values (1)");

        assertThat(ask(definition.formatted(chain))).isEqualTo(TOO_DEEP);
        assertThat(ask("select " + chain + " from t")).startsWith("3001\n");
        assertThat(ask("select 1" + " + 1".repeat(5000))).isEqualTo(TOO_DEEP);
    }

    @Test
    void theDeepestView_isRestoredFromItsText_andReadBelowTheDeepestCalls() {
        ask("create view v as select " + nested("1 + (", "1", ")", 2995) + " as x");
        ask("do $$ begin execute 'create view w as ' || pg_get_viewdef('v'); end $$");
        ask(
                """
                create function f(n int) returns int language plpgsql as $$
                begin
                  if n > 1 then return (select f(n - 1)); end if;
                  return (select x from w);
                end $$\
                """);

        assertThat(ask("select f(1000)")).startsWith("2996\n");
        assertThat(ask("select f(1001)")).isEqualTo(TOO_DEEP);
    }

    @Test
    void aStoredRow_nestsOnlyAsDeepAsItsTextCanBeDumped() {
        ask("create type c1 as (a int)");
        for (int i = 2; i <= 21; i++) {
            ask("create type c%d as (a c%d)".formatted(i, i - 1));
        }
        ask("create table t (fits c20, deeper c21)");

        assertThat(ask("insert into t (deeper) values (" + nested("row(", "1", ")", 21) + ")"))
                .isEqualTo(TOO_DEEP);
        assertThat(ask("insert into t (fits) values (" + nested("row(", "1", ")", 20) + ")"))
                .isEqualTo("INSERT 0 1\n");
        assertThat(ask("select fits::text::c20 = fits from t")).startsWith("t\n");
    }

    @Test
    void aType_growsNeitherOutwardNorInwardBeyondTheLimit() {
        ask("create type d0 as (a int)");
        // Each round adds an array and a domain.
        ask(
                "do $$ begin for i in 1..499 loop execute format('create domain d%s d%s[]', i, i -"
                        + " 1); end loop; end $$");

        assertThat(ask("create type outermost as (a d499)")).isEqualTo("CREATE TYPE\n");
        assertThat(ask("create domain deeper outermost")).isEqualTo(TOO_DEEP);
        assertThat(ask("create table deeper (a d499[])")).isEqualTo(TOO_DEEP);
        assertThat(ask("alter type d0 add attribute b int[]")).isEqualTo(TOO_DEEP);
    }

    @Test
    void deeperValues_thatAnOlderReleaseStored_areReadComparedAndPrinted() {
        var json = nested("[", "1", "]", 15_000);
        var object = nested("{\"a\": ", "1", "}", 15_000);
        var path = nested("(", "$", " + 1)", 15_000);
        TsQuery.Node query = new TsQuery.Operand("a", 0, false);
        for (int i = 0; i < 15_000; i++) {
            query = new TsQuery.Not(query);
        }

        assertLoads(Oids.JSON, json.getBytes(UTF_8), json);
        assertLoads(Oids.JSONB, ("\1" + json).getBytes(UTF_8), json);
        assertLoads(Oids.JSONB, ("\1" + object).getBytes(UTF_8), object);
        assertLoads(Oids.JSONPATH, ("\1" + path).getBytes(UTF_8), path);
        assertLoads(Oids.TSQUERY, TsQuery.unlimited(query).encode(), "!".repeat(15_000) + "'a'");
    }

    /// The stored bytes are also the binary input, which must be refused.
    private static void assertLoads(int oid, byte[] stored, String text) {
        var type = Types.get(oid);
        var arrays = Types.get(type.array()).codec();
        SqlThreads.run(
                "test",
                () -> {
                    var value = type.codec().load(stored, 0, stored.length);
                    var array = PgArray.of(type, value);
                    var again = arrays.load(arrays.store(array));

                    assertThat(type.codec().format(value, Formats.DEFAULT)).isEqualTo(text);
                    assertThat(arrays.compare(array, again)).isZero();
                    assertThat(arrays.hash(array)).isEqualTo(arrays.hash(again));
                    assertThatThrownBy(() -> type.codec().decode(stored, -1))
                            .hasMessage("stack depth limit exceeded");
                });
    }
}
