package dev.mainstay.sql.execute.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.StatementMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries over VALUES, functions and common table expressions, with the rows that PostgreSQL 15
/// gives: each statement is a line, below it its rows with two blanks before them, or `! SQLSTATE
/// message`.
class QueriesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aggregates",
                "expressions",
                "joins",
                "recursion",
                "sets",
                "subqueries",
                "windows"
            })
    void rows_areThoseOfPostgres(String area) throws IOException {
        var wrong = new ArrayList<String>();
        for (var part : read(area).split("\n(?! {2})", -1)) {
            int end = part.indexOf('\n');
            var sql = end < 0 ? part : part.substring(0, end);
            var expected = end < 0 ? "" : part.substring(end + 3).replace("\n  ", "\n");
            if (!sql.isBlank()) {
                var found = run(sql);
                if (!found.equals(expected)) {
                    wrong.add(sql + "\nexpected\n" + expected + "\nfound\n" + found + "\n");
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    private static String read(String area) throws IOException {
        try (var file =
                QueriesTest.class.getResourceAsStream(
                        "/dev/mainstay/sql/execute/" + area + ".txt")) {
            assertThat(file).as(area).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String run(String sql) {
        try {
            return Statement.of(sql, new SampleEnv()).run(new StatementMemory(4 << 20, 1 << 28));
        } catch (SqlException e) {
            return "! " + e.state().code() + " " + e.getMessage();
        }
    }
}
