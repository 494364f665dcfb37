package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SchemaDumpTest {
    private static final String HEADER = "-- Name: x; Type: TABLE; Schema: s; Owner: o";

    @Test
    void aScript_isCutAtItsObjects_butNeverInsideQuotedText() {
        var function = "CREATE FUNCTION s.f$1$() AS $_$ it's $$\n" + HEADER + "\n$_$;";
        var comment = "COMMENT ON TABLE \"it's\" IS 'a''b\n" + HEADER + "\n\\c other';";
        var script =
                """
                \\restrict key
                SET transaction_timeout = 0;
                --
                -- Name: f$1$(); Type: FUNCTION; Schema: s; Owner: o'neil
                --
                %s

                SET default_table_access_method = heap;

                -- Name: TABLE "it's"; Type: COMMENT; Schema: -; Owner: o
                %s
                -- the dump's end
                \\unrestrict key
                """
                        .formatted(function, comment);

        assertThat(SchemaDump.split(script))
                .containsExactly(
                        new SchemaStep("FUNCTION", "s.f$1$()", function, false),
                        new SchemaStep("COMMENT", "TABLE \"it's\"", comment, false));
    }
}
