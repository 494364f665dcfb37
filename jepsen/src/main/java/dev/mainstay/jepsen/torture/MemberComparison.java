package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The result of comparing the members.
///
/// @param revisions the first few revisions at which only some members have a version of a key
record MemberComparison(CheckerVerdict verdict, Set<Long> revisions) {

    private static final List<String> READS = List.of("read", "look", "events", "progress");

    MemberComparison {
        revisions = Set.copyOf(revisions);
    }

    static MemberComparison of(CheckerVerdict verdict) {
        return new MemberComparison(verdict, Set.of());
    }

    /// Returns the verdict, with the calls that wrote the differing versions added to its
    /// anomalies.
    CheckerVerdict withCalls(Path history) throws IOException {
        if (revisions.isEmpty()) {
            return verdict;
        }
        var calls = new ArrayList<Long>();
        HistoryFile.forEach(
                history,
                event -> {
                    if (isWrite(event)) {
                        calls.add(event.index());
                    }
                });
        return new CheckerVerdict(
                verdict.checker(),
                verdict.outcome(),
                verdict.anomalies().stream()
                        .map(found -> new Anomaly(found.name(), calls, found.explanation()))
                        .toList(),
                verdict.counts());
    }

    private boolean isWrite(Event event) {
        return event.type() == Event.Type.OK
                && revisions.contains(event.about().revision())
                && !event.about().mode().equals("strict")
                && !READS.contains(event.function());
    }
}
