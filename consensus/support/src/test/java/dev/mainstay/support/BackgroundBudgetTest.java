package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackgroundBudgetTest {
    private static final long MILLI = 1_000_000;

    private long now;
    private final BackgroundBudget budget = new BackgroundBudget(2, () -> now);

    /// Lets threads compute in steps of 5 ms beside short commits, and returns how many processors
    /// they have used.
    private double run(int seconds, int threads, int commitsPerSecond, long commitMillis) {
        var stepEnds = new long[threads];
        long steps = 0;
        for (int milli = 0; milli < seconds * 1_000; milli++) {
            now += MILLI;
            if (commitsPerSecond > 0 && milli % (1_000 / commitsPerSecond) == 0) {
                budget.noteShortRequest();
                budget.noteCommand(commitMillis * MILLI, true);
            }
            for (int thread = 0; thread < threads; thread++) {
                if (stepEnds[thread] <= now) {
                    stepEnds[thread] = now + budget.spend(5 * MILLI) + 5 * MILLI;
                    steps++;
                }
            }
        }
        return steps * 5 / 1_000.0 / seconds;
    }

    @Test
    void withoutShortTransactions_orBesideAMonitor_nothingPauses() {
        assertThat(run(5, 2, 0, 0)).isEqualTo(2);
        assertThat(run(5, 2, 5, 2)).isEqualTo(2);
    }

    @Test
    void theShare_followsTheWaitsOfShortCommits_andEndsWithThem() {
        run(10, 4, 200, 2);
        assertThat(run(2, 4, 200, 2)).isBetween(1.4, 1.6);

        run(2, 4, 200, 100);
        assertThat(run(2, 4, 200, 100)).isBetween(0.45, 0.55);

        run(1, 2, 0, 0);
        assertThat(run(2, 2, 0, 0)).isEqualTo(2);
    }

    @Test
    void aDiskThatStaysSlow_becomesTheUsual_andGetsLargerCommands() {
        run(10, 4, 200, 2);
        assertThat(budget.rowsPerCommand()).isEqualTo(800);

        run(60, 4, 200, 60);

        assertThat(run(2, 4, 200, 60)).isBetween(1.4, 1.6);
        assertThat(budget.rowsPerCommand()).isEqualTo(3_000);
    }

    @Test
    void aCommand_paysNothingForItsRoundTrip() {
        run(1, 0, 200, 60);

        assertThat(budget.spendOnCommand(60 * MILLI)).isZero();
        assertThat(budget.spendOnCommand(100 * MILLI)).isPositive();
    }

    @Test
    void noWork_causesALongPause_orALastingDebt() {
        run(1, 0, 200, 2);

        assertThat(budget.spend(60_000 * MILLI)).isEqualTo(BackgroundBudget.PAUSE_NANOS_MAX);
        run(1, 0, 200, 2);
        assertThat(budget.spend(MILLI)).isZero();
    }
}
