package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.jepsen.compat.SqlClient.Answer;
import dev.mainstay.jepsen.queries.Servers.Outcome;
import dev.mainstay.jepsen.queries.Servers.Verdict;
import dev.mainstay.jepsen.queries.Statement.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plants wrong answers in the comparisons of queries and plans.
class AnswerComparisonTest {

    private static final Statement QUERY = new Statement("select a from t", Kind.QUERY, false);

    /// An answer is an SQLSTATE, or rows. The last column answers PostgreSQL's further statements.
    @ParameterizedTest
    @CsvSource({
        "DIFFERENT, QUERY, select a from t, 1, 1000, 1",
        "DIFFERENT, QUERY, select a from t, 1, 1 1, 1",
        "DIFFERENT, ORDERED_QUERY, select a from t, 1 2, 2 1, 1 2",
        "DIFFERENT, QUERY, select a from t, 1, 57014, 1",
        "DIFFERENT, QUERY, select a from t, 0A000, XX001, 0A000",
        "DIFFERENT, QUERY, select a from t, 22012, 1, plan",
        "DIFFERENT, WRITE, update t set a = b, 23502, 40001, 23502",
        "DIFFERENT, WRITE, update t set a = b, 22003, 1, plan",
        "DIFFERENT, WRITE, update t set a = 99999, 22003, 1, 22003",
        "DIFFERENT, WRITE, update t set a = b, 23505, 1, 23505",
        "DIFFERENT, WRITE, delete from t, 1, 23505, 1",
        "DIFFERENT, COMMAND, alter table t attach partition p default, 1, 42P17, 1",
        "DIFFERENT, CALL, select f(), 22003, 22012, 22003",
        "SAME_RESULT, QUERY, select a from t, 1 2, 2 1, 1 2",
        "OPEN, QUERY, select a from t, 1, 2, 2",
        "OPEN, QUERY, select a from t, 22012, 1, 22012",
        "OPEN, WRITE, update t set a = b, 23505, 1, copied",
        "OPEN, WRITE, update t set a = b, 23502, 23514, 23502"
    })
    void aDifference_isAFinding_unlessPostgresExplainsIt(
            Verdict verdict, Kind kind, String sql, String theirs, String ours, String evidence) {
        // Mainstay would be right the second time.
        var comparison = new AnswerComparison(_ -> answer(evidence), _ -> answer("1"), false, true);

        var outcome =
                comparison.judge(new Statement(sql, kind, false), answer(theirs), answer(ours));

        assertThat(outcome.verdict()).isEqualTo(verdict);
    }

    @Test
    void aRun_fails_ifOneReasonExcusesTooMuch() {
        var tally = equalAnswers();
        for (int i = 0; i < 20; i++) {
            tally.add(
                    QUERY,
                    new Outcome(
                            Verdict.OPEN,
                            answer("23502"),
                            answer("23514"),
                            AcceptedDifference.OTHER_MISTAKE));
        }

        assertThatThrownBy(tally::assertMeaningful).hasMessageContaining("OTHER_MISTAKE");
    }

    @Test
    void aRun_fails_ifItsRoundsEndEarly() {
        var tally = equalAnswers();
        for (int round = 0; round < 4; round++) {
            tally.endRound(false);
        }

        assertThatThrownBy(tally::assertMeaningful).hasMessageContaining("unfinished rounds");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "1.00"})
    void aCostlyPlan_isFound_besideEitherVersionOfPostgres(String rows) {
        var tally = new PlanTally();

        tally.add(1, "table t", new Outcome(Verdict.OPEN, scan(rows), scan("6000")));

        assertThat(tally.shareOfCostly()).isEqualTo(1);
    }

    @Test
    void aPlanThatFails_orHasNoCounts_isNotCheap() {
        var tally = new PlanTally();

        tally.add(1, "delete from t", new Outcome(Verdict.OPEN, scan("1"), answer("XX000")));

        assertThat(tally.wrongAnswers()).hasSize(1);
        assertThatThrownBy(() -> PlanWork.of(answer("Scan"))).hasMessageContaining("counts");
    }

    private static Tally equalAnswers() {
        var tally = new Tally();
        for (int i = 0; i < 1000; i++) {
            tally.add(QUERY, new Outcome(Verdict.SAME_RESULT, answer("1"), answer("1")));
        }
        tally.assertMeaningful();
        return tally;
    }

    private static Answer scan(String rows) {
        var plan = List.of("Seq Scan on t (actual rows=%s loops=1)".formatted(rows));
        return new Answer(List.of(), plan, "EXPLAIN", Map.of(), List.of());
    }

    private static Answer answer(String text) {
        return text.matches("\\w{5}")
                ? new Answer(
                        List.of(),
                        List.of(),
                        "",
                        Map.of('C', text, 'M', "planted", 't', "t"),
                        List.of())
                : new Answer(
                        List.of(), List.of(text.split(" ", -1)), "DONE 1", Map.of(), List.of());
    }
}
