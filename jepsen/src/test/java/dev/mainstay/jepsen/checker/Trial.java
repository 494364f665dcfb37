package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// A checker, tried with the valid histories of many seeds, and with each once it is falsified.
///
/// @param simulation makes a valid history of a seed
record Trial(Checker checker, LongFunction<RunHistory> simulation) {

    private static final int SEEDS = 200;
    private static final int FALSIFIED_PER_SEED = 5;

    void assertAcquits() {
        for (var seed = 1L; seed <= SEEDS; seed++) {
            assertThat(checker.check(simulation.apply(seed)).anomalies())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /// @param changes all that break the promise in a history, each by a few events that take the
    ///   places of those with their indexes
    void assertConvicts(String anomaly, Function<RunHistory, Stream<List<Event>>> changes) {
        var convicted = 0;
        for (var seed = 1L; seed <= SEEDS; seed++) {
            var history = simulation.apply(seed);
            var random = new SplittableRandom(seed);
            var all = changes.apply(history).toList();
            for (var i = 0; i < FALSIFIED_PER_SEED && !all.isEmpty(); i++) {
                var change = all.get(random.nextInt(all.size()));
                assertThat(checker.check(falsified(history, change)).anomalies())
                        .as("seed %d with %s", seed, change)
                        .extracting(Anomaly::name)
                        .contains(anomaly);
                convicted++;
            }
        }
        // Few histories have no place for the change.
        assertThat(convicted).isGreaterThan(SEEDS * FALSIFIED_PER_SEED * 9 / 10);
    }

    private static RunHistory falsified(RunHistory history, List<Event> change) {
        var falsified = history;
        for (var event : change) {
            falsified = Events.replace(falsified, event, event);
        }
        return falsified;
    }
}
