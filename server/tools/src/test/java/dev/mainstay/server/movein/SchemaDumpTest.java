package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SchemaDumpTest {
    private static final String HEADER = "-- Name: x; Type: TABLE; Schema: s; Owner: o";

    @Test
    void anIndex_losesTheMarkOfCluster() {
        var index = "CREATE UNIQUE INDEX i ON s.t (a);";
        var identity = "\n\nALTER TABLE ONLY s.t REPLICA IDENTITY USING INDEX i;";
        var header = "-- Name: i; Type: INDEX; Schema: s; Owner: o\n";

        assertThat(
                        SchemaDump.split(
                                header + index + "\n\nALTER TABLE s.t CLUSTER ON i;" + identity))
                .containsExactly(new SchemaStep("INDEX", "s.i", index + identity));
    }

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
                        new SchemaStep("FUNCTION", "s.f$1$()", function),
                        new SchemaStep("COMMENT", "TABLE \"it's\"", comment));
    }
}
