package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.undo.UndoSession;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Definitions that call a function which this build cannot run.
class StoredCallsTest {

    private static final List<String> DEFINITIONS =
            List.of(
                    "create table a (v text check (%s(v) is not null))",
                    "create table b (v text default %s('a'))",
                    "create view c as select (select %s('a'))",
                    "create domain d as text check (%s(value) is not null)",
                    "create policy e on a using (%s(v) is not null)",
                    "create function f() returns text return %s('a')",
                    "create function g() returns text language sql as $$select"
                            + " pg_catalog.%s('a')$$",
                    "create procedure h() language plpgsql as $$begin perform %s('a'); end$$",
                    "create procedure i() language plpgsql as $$begin execute 'select %s(1)';"
                            + " end$$");

    @Test
    void aMissingFunction_getsAWarning_butNoOtherUseOfItsName() {
        try (var session = new UndoSession()) {
            for (var definition : DEFINITIONS) {
                assertThat(session.notices(definition.formatted("to_ascii")))
                        .containsOnlyOnce("function to_ascii is not supported");
            }
            var harmless =
                    """
                    create function area(int) returns int return 1;
                    create procedure p() language plpgsql as $$begin -- to_ascii('a')
                        insert into public.line (a) with path (n) as (select area(1)) table path;
                        execute 'select 1'; raise 'in line (%)', 1; end$$
                    """;
            assertThat(session.notices(harmless)).isEmpty();
        }
    }
}
