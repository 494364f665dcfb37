package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Functions on long repetitive input are linear or obey `statement_timeout`. The inputs are so
/// long that a function which is neither would outlast the test run.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongInputsTest {

    private final MemoryServer server = new MemoryServer();
    private final Server.Connection session = server.connect();

    @BeforeAll
    void store() {
        var answer =
                session.ask(
                        """
                        create table t as
                          select repeat('a', 4000000) s, repeat('a', 2000000) || 'b' part;
                        create table marks as select 'a' || repeat(U&'\\0301\\0316', 1000000) m;
                        create collation normalizing
                          (provider = icu, locale = 'und-u-kk-true', deterministic = false);
                        create collation identical
                          (provider = icu, locale = 'und-u-ks-identic', deterministic = false);
                        select normalize('a') < 'b' collate normalizing;
                        create function doubled(v jsonb) returns jsonb language plpgsql as $$ begin
                          for i in 1..60 loop v := jsonb_build_array(v, v); end loop;
                          return v;
                        end $$\
                        """);
        assertThat(answer).doesNotContain("!");
    }

    @AfterAll
    void close() {
        session.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "position(part in s) = 0",
                "position(part::bytea in s::bytea) = 0",
                "position(translate(part, 'ab', '10')::varbit in translate(s, 'a', '1')::varbit) ="
                        + " 0",
                "replace(s, part, '') = s",
                "split_part(s, part, -1) = s",
                "string_to_array(s, part) = array[s]"
            })
    void searches_giveTheirAnswer(String condition) {
        session.ask("set statement_timeout = 0");

        assertThat(session.ask("select " + condition + " from t")).isEqualTo("t\nSELECT 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s like '%' || part from t",
                "s ilike '%' || part from t",
                "ltrim(s, repeat('b', 4000000) || 'a') from t",
                "btrim(s::bytea, (repeat('b', 4000000) || 'a')::bytea) from t",
                "array_fill(1, array[1000000]) && array_fill(2, array[1000000])",
                "array_position(array_fill(s, array[1000000]), part) from t",
                "doubled('1') = doubled('1')",
                "doubled('1') @> doubled('1')",
                "jsonb_hash(doubled('1'))",
                "to_jsonb(array_fill(1, array[50000])) @@ '$[*] < $[*]'",
                "gcd(7 ^ 150000::numeric, 3 ^ 270000::numeric)"
            })
    void slowCalls_areCanceled(String query) {
        session.ask("set statement_timeout = '150ms'");

        assertThat(session.ask("select " + query)).startsWith("! 57014 ");
    }

    /// ICU may be quick for these texts or take hours, which the test's time limit would show.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "normalize(m) from marks",
                "hashtext(m collate normalizing) from marks",
                "hashtext(m collate identical) from marks",
                "hashtext(repeat(U&'\\0F71', 1000000) collate identical)",
                "m || 'a' < m || 'b' collate normalizing from marks"
            })
    void callsOfIcu_endOrAreCanceled(String query) {
        session.ask("set statement_timeout = '150ms'");

        assertThat(session.ask("select " + query)).containsPattern("^! 57014 |\\nSELECT 1\\n$");
    }
}
