package dev.mainstay.jepsen.checker;

import java.util.List;
import java.util.Map;

/// The result of one checker.
///
/// @param checker the checker's name
/// @param anomalies the reasons why the history is not valid; a checker may keep only the first few
///   of each kind
/// @param counts statistics for the report, such as the numbers of operations and keys checked
public record CheckerVerdict(
        String checker, Outcome outcome, List<Anomaly> anomalies, Map<String, Long> counts) {

    public CheckerVerdict {
        anomalies = List.copyOf(anomalies);
        counts = Map.copyOf(counts);
        if ((outcome == Outcome.VALID) != anomalies.isEmpty()) {
            throw new IllegalArgumentException(outcome + " with anomalies " + anomalies);
        }
    }

    public enum Outcome {
        VALID,
        INVALID,
        /// The checker could not decide within its limits, which counts as a failure. The verdict's
        /// single anomaly gives the reason.
        UNKNOWN
    }

    public boolean isValid() {
        return outcome == Outcome.VALID;
    }

    public static CheckerVerdict of(
            String checker, List<Anomaly> anomalies, Map<String, Long> counts) {
        return new CheckerVerdict(
                checker, anomalies.isEmpty() ? Outcome.VALID : Outcome.INVALID, anomalies, counts);
    }

    public static CheckerVerdict unknown(String checker, String why, Map<String, Long> counts) {
        return new CheckerVerdict(
                checker, Outcome.UNKNOWN, List.of(new Anomaly("unknown", List.of(), why)), counts);
    }
}
