package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.KeyValues;
import dev.mainstay.jepsen.cluster.MemberDigests;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Checks that all members hold the same data at the same log index, once the cluster is idle.
final class EqualMembers {

    private static final String NAME = "digests";
    private static final Duration AT_MOST = Duration.ofSeconds(40);

    private EqualMembers() {}

    /// Compares the members of a cluster that has other writers too. If that cluster is never idle,
    /// the comparison is skipped.
    static MemberComparison checkBusy(List<String> endpoints) {
        var found = check(endpoints, _ -> Difference.NONE);
        return found.verdict().outcome() == CheckerVerdict.Outcome.UNKNOWN
                        && MemberDigests.doAnswer(endpoints)
                ? MemberComparison.of(
                        CheckerVerdict.of(NAME, List.of(), Map.of("not compared, busy", 1L)))
                : found;
    }

    static MemberComparison check(List<String> endpoints) {
        var found = check(endpoints, EqualMembers::difference);
        if (!found.verdict().isValid()) {
            return found;
        }
        try {
            var damaged = MemberDigests.damaged(endpoints, AT_MOST);
            return damaged.isEmpty()
                    ? found
                    : diverged(Difference.NONE, String.join("\n", damaged), Map.of());
        } catch (Await.Overdue e) {
            return MemberComparison.of(
                    CheckerVerdict.unknown(NAME, String.valueOf(e.getMessage()), Map.of()));
        }
    }

    /// @param explain finds the differing keys; it may read all keys only if the cluster holds
    ///   nothing but the run's data
    private static MemberComparison check(
            List<String> endpoints, Function<List<String>, Difference> explain) {
        try {
            var digests = MemberDigests.atOneIndex(endpoints, AT_MOST);
            var counts =
                    Map.of(
                            "members",
                            (long) digests.size(),
                            "index",
                            digests.getFirst().getIndex());
            return MemberDigests.areEqual(digests)
                    ? MemberComparison.of(CheckerVerdict.of(NAME, List.of(), counts))
                    : diverged(explain.apply(endpoints), digests.toString(), counts);
        } catch (Await.Overdue e) {
            return MemberComparison.of(
                    CheckerVerdict.unknown(NAME, String.valueOf(e.getMessage()), Map.of()));
        }
    }

    private static MemberComparison diverged(
            Difference difference, String digests, Map<String, Long> counts) {
        var explanation = new ArrayList<>(difference.lines());
        explanation.add(digests);
        var anomaly = new Anomaly("diverged", List.of(), String.join("\n", explanation));
        return new MemberComparison(
                CheckerVerdict.of(NAME, List.of(anomaly), counts), difference.revisions());
    }

    private static Difference difference(List<String> endpoints) {
        try {
            return Difference.between(endpoints.stream().map(EqualMembers::held).toList());
        } catch (StatusRuntimeException e) {
            return new Difference(
                    List.of("the keys could not be compared: " + e.getStatus()), Set.of());
        }
    }

    private static Map<String, Difference.Held> held(String endpoint) {
        var held = new HashMap<String, Difference.Held>();
        try (var node = new KeyValues(endpoint)) {
            node.forEach(entry ->
                    held.put(
                            entry.getKey().toStringUtf8(),
                            new Difference.Held(
                                    entry.getValue().toStringUtf8(), entry.getModRevision())));
        }
        return held;
    }
}
