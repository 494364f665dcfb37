package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class AdvisoryLockCheckerTest {

    @Test
    void aHolderThatGoesOn_afterAnotherGotItsLock_isFound() {
        assertThat(names(taken().ok(0, "confirm", 7, 8, 1, 1))).containsExactly("two-holders");
        assertThat(names(taken().ok(0, "unlock", 7, 8, 1, 1))).containsExactly("two-holders");
    }

    @Test
    void aHolderWhoseSessionEnds_orWhoseAnswerIsLate_isValid() {
        assertThat(names(taken().failed(0, "confirm", 7, 8, 1, 1))).isEmpty();
        assertThat(names(taken().ok(0, "confirm", 4, 8, 1, 1))).isEmpty();
    }

    @Test
    void aGrantThatArrivesLate_provesNothing_untilItIsConfirmed() {
        var history = held().ok(0, "confirm", 9, 10, 1, 1).ok(1, "lock", 0, 6, 1, 2);

        assertThat(names(history)).isEmpty();
        assertThat(names(history.ok(1, "confirm", 7, 8, 1, 2))).containsExactly("two-holders");
    }

    @Test
    void anotherKey_andARefusedAttempt_doNotConflict() {
        var history = held().ok(1, "lock", 3, 4, 2, 2).failed(2, "lock", 3, 4, 1, 3);

        assertThat(names(history.ok(0, "unlock", 7, 8, 1, 1))).isEmpty();
    }

    /// Plants grant 1 of key 1 to n0.
    private static TimedHistory held() {
        return new TimedHistory().ok(0, "lock", 1, 2, 1, 1);
    }

    /// Adds grant 2 of the same key to n1, by second 6.
    private static TimedHistory taken() {
        return held().ok(1, "lock", 5, 6, 1, 2);
    }

    private static List<String> names(TimedHistory history) {
        return history.anomalies(new AdvisoryLockChecker()).stream().map(Anomaly::name).toList();
    }
}
