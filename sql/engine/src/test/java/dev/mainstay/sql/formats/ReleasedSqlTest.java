package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements and values that release 0.3 has accepted, and that keep their meaning although
/// PostgreSQL 18 refuses them or reads them otherwise.
class ReleasedSqlTest {

    private static final String LARGEST =
            "178956970 years 7 mons 2147483647 days 2562047788:00:54.775807";
    private static final String SMALLEST =
            "-178956970 years -8 mons -2147483648 days -2562047788:00:54.775808";

    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    /// Returns the lines of an answer without the last one, which is the command's tag.
    private List<String> run(String sql) {

        var answer = client.ask(session, sql.replace("MAX", LARGEST).replace("MIN", SMALLEST));
        assertThat(answer).as(sql).doesNotContain("!");
        var lines = answer.lines().toList();
        return lines.subList(0, lines.size() - 1);
    }

    @Test
    void theExtremeIntervals_stayFinite_inRowsKeysAndDefinitions() {
        run(
                """
                create type spans as range (subtype = interval); create domain span as interval;
                create table t (v interval primary key, w interval, d span, a interval[], r spans, m spans_multirange);
                insert into t (v) values ('MAX'), ('MIN'); alter table t add old interval default 'MIN';
                create view extremes as select interval 'MAX' as high, interval 'MIN' as low
                """);
        run(
                """
                insert into t (v) values ('infinity'), ('-infinity'); create index on t (w) include (old);
                update t set w = v, d = v, a = array[v], r = spans(v, null), m = spans_multirange(spans(v, null));
                set enable_seqscan = off
                """);
        var all = List.of("-infinity", SMALLEST, LARGEST, "infinity");
        for (var value : List.of("v", "w", "d", "a[1]", "lower(r)", "lower(m)")) {
            assertThat(run("select " + value + " from t order by 1")).as(value).isEqualTo(all);
        }
        for (var value : all) {
            assertThat(run("select v from t where w = '" + value + "'")).containsExactly(value);
        }
        assertThat(run("select distinct old from t")).containsExactly(SMALLEST);
        assertThat(run("table extremes")).containsExactly(LARGEST + "|" + SMALLEST);
        assertThat(run("select v + interval '0' from t where isfinite(v) order by 1"))
                .containsExactly(SMALLEST, LARGEST);
    }

    @Test
    void aConstraintTrigger_mayHaveTheNameOfAConstraint() {
        run(
                """
                create table t (a int constraint same check (a > 0));
                create function f() returns trigger language plpgsql as 'begin return null; end';
                create constraint trigger same after insert on t for each row execute function f();
                alter table t drop constraint same; alter table t add constraint same unique (a)
                """);
        assertThat(run("select contype from pg_trigger join pg_constraint on conname = tgname"))
                .containsExactly("u");
    }

    /// The cursor reads an index of a materialized view, which is older than its transaction or
    /// not.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "drop index by_g",
                "reindex index by_g",
                "cluster m using by_g",
                "refresh materialized view m"
            })
    void anOpenCursor_keepsItsRows_whenItsIndexOrViewIsReplaced(String statement) {
        for (var start :
                List.of(
                        "commit; begin",
                        "commit; begin isolation level repeatable read",
                        "select")) {
            run(
                    """
                    begin; create table t as select generate_series(1, 300) g;
                    create materialized view m as select g, repeat('x', g) as wide from t;
                    create index by_g on m ((g + 0)); set enable_seqscan = off
                    """);
            run(start);
            var query =
                    " cursor with hold for select g, length(wide) from m where g + 0 > 0 order by g"
                            + " + 0";
            run("declare begun" + query + "; declare fresh" + query + "; declare held" + query);
            run(
                    "fetch begun; update t set g = -g; "
                            + statement
                            + "; move 298 begun; move 299 fresh");
            assertThat(run("fetch all begun")).containsExactly("300|300");
            assertThat(run("fetch all fresh")).containsExactly("300|300");
            run("commit");
            assertThat(run("fetch all held")).hasSize(300).endsWith("300|300");
            run("close all; drop table t cascade");
        }
    }

    @Test
    void xml_mayStandInABody_andIsRefusedWhenItRuns() {
        for (var query :
                List.of(
                        "xmlelement(name a, xmlattributes((1) as b), ')')",
                        "xmlexists('/a' passing by ref '<a/>')",
                        "'<a/>' is not document",
                        "* from xmltable('/a' passing '<a/>' columns b char(1)) x (c)")) {
            run("do $$ begin if false then perform " + query + "; end if; end $$");
            assertThat(client.ask(session, "select " + query)).startsWith("! 0A000 XML");
        }
        assertThat(client.ask(session, "select xmlconcat((1); select 1")).startsWith("! 42601");
    }
}
