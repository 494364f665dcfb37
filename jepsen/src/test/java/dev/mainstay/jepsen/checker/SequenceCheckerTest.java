package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.SequenceChecker.RANGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SequenceCheckerTest {

    @Test
    void aValueThatRepeats_orGoesBack_isFound() {
        assertThat(thenDraw(drawn(), 1, 5)).containsExactly("repeated-value");
        assertThat(thenDraw(drawn(), 3, 4)).containsExactly("sequence-goes-back");
        assertThat(thenDraw(drawn(), 1, 4)).isEmpty();
    }

    @Test
    void aValueBelowAnEarlierSetval_isFound_unlessAFailedSetvalExplainsIt() {
        var history = drawn().failed(0, "set", 3, 4, 1, RANGE).ok(0, "set", 5, 6, 1, 2 * RANGE);

        assertThat(thenDraw(history, 7, RANGE + 1)).isEmpty();
        assertThat(thenDraw(history, 10, 6)).containsExactly("lost-setval");
    }

    private static TimedHistory drawn() {
        return new TimedHistory().ok(0, "draw", 1, 2, 1, List.of(List.of(5L)));
    }

    private static List<String> thenDraw(TimedHistory history, int second, long value) {
        return history
                .ok(1, "draw", second, second + 2, 1, List.of(List.of(value)))
                .anomalies(new SequenceChecker())
                .stream()
                .map(Anomaly::name)
                .toList();
    }
}
