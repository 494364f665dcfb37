package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.queries.Servers.Outcome;
import dev.mainstay.jepsen.queries.Servers.Verdict;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/// Counts the verdicts of a run, and keeps an example of each error that was no finding. A
/// generator whose statements mostly fail, or return no rows, would prove little.
final class Tally {

    private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
    private final Map<String, String> tolerated = new TreeMap<>();
    private final Map<AcceptedDifference, Integer> accepted =
            new EnumMap<>(AcceptedDifference.class);
    private int statements;
    private int rounds;
    private int unfinishedRounds;
    private int queries;
    private int queriesWithRows;

    void add(Statement statement, Outcome outcome) {
        verdicts.merge(outcome.verdict(), 1, Integer::sum);
        statements++;
        if (outcome.accepted() != null) {
            accepted.merge(outcome.accepted(), 1, Integer::sum);
        }
        if (statement.isReadOnly()) {
            queries++;
            if (outcome.verdict() == Verdict.SAME_RESULT && !outcome.actual().rows().isEmpty()) {
                queriesWithRows++;
            }
        }
        if (outcome.verdict() == Verdict.OPEN
                || (outcome.verdict() == Verdict.BOTH_FAILED
                        && Servers.state(outcome.expected()).matches("42(?!846).*"))) {
            var errors =
                    "%s, PostgreSQL: %s, Mainstay: %s"
                            .formatted(
                                    outcome.accepted() == null
                                            ? outcome.verdict()
                                            : outcome.accepted(),
                                    outcome.expected().error().getOrDefault('M', "no error"),
                                    outcome.actual().error().getOrDefault('M', "no error"));
            tolerated.merge(
                    errors.replaceAll("\\d{2,}", "N"),
                    statement.script(),
                    (a, b) -> a.length() <= b.length() ? a : b);
        }
    }

    void endRound(boolean isFinished) {
        rounds++;
        unfinishedRounds += isFinished ? 0 : 1;
    }

    /// Fails if the run has compared too little, or has excused too much.
    void assertMeaningful() {
        assertThat(queriesWithRows).as("queries with rows").isGreaterThan(queries * 2 / 5);
        assertThat(unfinishedRounds).as("unfinished rounds").isLessThanOrEqualTo(2 + rounds / 4);
        accepted.forEach((reason, count) ->
                assertThat(count)
                        .as("%s; see target/query-errors.sql", reason)
                        .isLessThanOrEqualTo(reason.limit(statements)));
    }

    /// Returns each tolerated pair of errors, with the shortest statement that caused it.
    String tolerated() {
        var text = new StringBuilder();
        tolerated.forEach((errors, script) -> text.append("-- %s\n%s\n".formatted(errors, script)));
        return text.toString();
    }

    @Override
    public String toString() {
        return "%d queries, %d with rows; all statements: %s; accepted: %s; %d unfinished rounds"
                .formatted(queries, queriesWithRows, verdicts, accepted, unfinishedRounds);
    }
}
