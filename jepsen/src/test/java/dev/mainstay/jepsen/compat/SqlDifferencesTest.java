package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Plants wrong answers in the comparisons of [PostgresComparisonTest].
class SqlDifferencesTest {

    @Test
    void anAcceptedDifference_allowsOnlyItsOwnAnswer() {
        var accepted =
                new AcceptedAnswers(
                        List.of("# Exact.", "select cbrt(27);", "  []", "  3", "  SELECT"));

        assertThat(accepted.expected("select cbrt(27);", shown("", "3.01")))
                .isEqualTo(shown("", "3"))
                .isNotEqualTo(shown("", "1002"));
        assertThat(accepted.expected("select 1;", "theirs")).isEqualTo("theirs");
    }

    @Test
    void theOrderOfRows_countsOnlyUnderOrderBy() {
        assertThat(shown("table t", "1", "2")).isEqualTo(shown("table t", "2", "1"));
        assertThat(shown("table t ORDER BY 1", "1", "2"))
                .isNotEqualTo(shown("table t ORDER BY 1", "2", "1"));
    }

    @Test
    void aDumpWithoutAnIndex_differs() {
        var found = new ArrayList<String>();

        CatalogChecks.compare(
                "planted", "CREATE TABLE t;\nCREATE INDEX i;", "CREATE TABLE t;", found);

        assertThat(found).singleElement().asString().contains("lost [CREATE INDEX i;]");
    }

    private static String shown(String statement, String... rows) {
        return PostgresComparisonTest.shown(
                statement,
                new SqlClient.Answer(List.of(), List.of(rows), "SELECT", Map.of(), List.of()));
    }
}
