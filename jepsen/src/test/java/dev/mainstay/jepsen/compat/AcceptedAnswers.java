package dev.mainstay.jepsen.compat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The answers that differ from PostgreSQL's on purpose. A statement that is listed must give
/// exactly the answer that is indented below it.
final class AcceptedAnswers {

    private static final String INDENT = "  ";

    private final Map<String, String> answers = new HashMap<>();

    AcceptedAnswers(List<String> lines) {
        var statement = "";
        for (var line : lines) {
            if (line.startsWith(INDENT)) {
                answers.merge(statement, line.substring(INDENT.length()) + "\n", String::concat);
            } else {
                statement = line;
            }
        }
    }

    /// Returns the answer that Mainstay must give.
    String expected(String statement, String ofPostgres) {
        return answers.getOrDefault(statement, ofPostgres);
    }
}
