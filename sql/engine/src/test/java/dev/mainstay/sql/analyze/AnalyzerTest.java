package dev.mainstay.sql.analyze;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Formats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AnalyzerTest {

    private static final CatalogView CATALOG = SampleCatalog.VIEW;

    /// `statements.txt` has statements on the sample catalog, and below each what PostgreSQL 15
    /// says of it: columns with their types and modifiers, then the parameters' types; or the
    /// error.
    @Test
    void resultsAndErrors_areThoseOfPostgres() {
        var lines = lines();
        var wrong = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            var statement = lines.get(i);
            if (statement.isEmpty()) {
                continue;
            }
            var expected = lines.get(++i).strip();
            var found = describe(statement);
            if (!found.equals(expected)) {
                wrong.add(statement + "\n  expected " + expected + "\n  found    " + found);
            }
        }

        assertThat(wrong).isEmpty();
    }

    private static List<String> lines() {
        try (var file = AnalyzerTest.class.getResourceAsStream("statements.txt")) {
            assertThat(file).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String describe(String sql) {
        var analyzer = new Analyzer(new AnalyzerContext(CATALOG, Formats.DEFAULT, List.of()));
        try {
            var statement = (PreparableStmt) Parser.parse(sql).getFirst().stmt();
            var query = analyzer.analyze(statement);
            var targets = query.command == Query.Command.SELECT ? query.targets : query.returning;
            var columns =
                    targets.stream()
                            .filter(target -> !target.isJunk())
                            .map(target ->
                                    target.name()
                                            + " "
                                            + type(
                                                    target.expression().type(),
                                                    target.expression().typmod()))
                            .collect(Collectors.joining(", "));
            var parameters = new StringBuilder();
            for (int type : analyzer.parameterTypes()) {
                parameters.append(parameters.isEmpty() ? " $ " : " ").append(type(type, -1));
            }
            return (columns + parameters).strip();
        } catch (SqlException e) {
            return describe(e);
        }
    }

    private static String type(int oid, int typmod) {
        var type = Objects.requireNonNull(CATALOG.type(oid));
        return type.name() + (typmod >= 0 ? "(" + typmod + ")" : "");
    }

    private static String describe(SqlException e) {
        var fields = e.fields();
        return e.state().code()
                + " @"
                + fields.position()
                + " "
                + e.getMessage()
                + (fields.hint() == null ? "" : " HINT " + fields.hint())
                + (fields.detail() == null ? "" : " DETAIL " + fields.detail());
    }
}
