package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.PostgresReplay.Mismatch;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Collectors;

/// Judges a recorded run: searches for a replay in which PostgreSQL gives all its outcomes and its
/// final contents. An accepted difference only adjusts the replay, so it hides nothing that
/// follows.
final class ScheduleComparison {
    private static final int MAX_REPLAYS = 100;

    /// @param round how far the replay came that has proposed the adjustments
    /// @param number orders the candidates that are equally promising
    private record Candidate(List<Adjustment> adjustments, int round, int number) {}

    private static final Comparator<Candidate> MOST_PROMISING_FIRST =
            Comparator.comparingInt(Candidate::round)
                    .reversed()
                    .thenComparingInt(Candidate::number);

    private ScheduleComparison() {}

    static ScheduleVerdict judge(SqlNodes postgres, RecordedRun run) throws IOException {
        return search(postgres, run, false);
    }

    /// Like [#judge], but allows Mainstay any wait that ends.
    static ScheduleVerdict judgeAnswers(SqlNodes postgres, RecordedRun run) throws IOException {
        return search(postgres, run, true);
    }

    private static ScheduleVerdict search(SqlNodes postgres, RecordedRun run, boolean allowsAnyWait)
            throws IOException {
        var failure = findFailure(run);
        if (failure.isPresent()) {
            return failure.get();
        }
        var candidates = new PriorityQueue<>(MOST_PROMISING_FIRST);
        candidates.add(new Candidate(List.of(), 0, 0));
        var known = new HashSet<List<Adjustment>>(Set.of(List.of()));
        var mismatches = new ArrayList<Mismatch>();
        while (!candidates.isEmpty() && mismatches.size() < MAX_REPLAYS) {
            var adjustments = candidates.remove().adjustments();
            var mismatch =
                    new PostgresReplay(postgres, run, adjustments, allowsAnyWait).findMismatch();
            if (mismatch.isEmpty()) {
                return verdictOfReproduced(postgres, run, adjustments);
            }
            mismatches.add(mismatch.get());
            for (var alternative : mismatch.get().alternatives()) {
                if (known.add(alternative)) {
                    candidates.add(
                            new Candidate(alternative, mismatch.get().round(), known.size()));
                }
            }
        }
        return Collections.max(mismatches, Comparator.comparingInt(Mismatch::round)).finding();
    }

    /// Finds what is wrong whatever PostgreSQL does.
    private static Optional<Finding> findFailure(RecordedRun run) {
        for (var step : run.steps()) {
            if (step.answer().isFailureOfServer()) {
                return Optional.of(
                        new Finding(
                                step.answer().status(),
                                step.text(),
                                run.transcript(step.end(), "the server has failed")));
            }
        }
        return run.indexCheck().isError()
                ? Optional.of(
                        new Finding(
                                "an index differs from its table",
                                "",
                                run.transcript(run.steps().size(), run.indexCheck().toString())))
                : Optional.empty();
    }

    private static ScheduleVerdict verdictOfReproduced(
            SqlNodes postgres, RecordedRun run, List<Adjustment> adjustments) throws IOException {
        var reasons = adjustments.stream().map(Adjustment::reason).collect(Collectors.toSet());
        if (reasons.contains(AcceptedDifference.NEEDLESS_SERIALIZATION_FAILURE)
                && !new SerialOrder(postgres, run).exists()) {
            return new Finding(
                    "no serial order explains what was committed", "", run.transcript(0, ""));
        }
        return new Accepted(reasons);
    }
}
