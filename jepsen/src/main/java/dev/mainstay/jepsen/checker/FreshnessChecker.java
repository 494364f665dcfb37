package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that a linearizable read of numbers that only grow has all that any client was told
/// before the read began. A read that has less is a `stale-read`, and one that has more than any
/// client has sent is a `phantom`.
///
/// Calls:
///
/// - `write` of `[row, n]`, which raises the number of a row to at least `n`;
/// - `read` of `[session, [n, …]]`, with the numbers of all rows. The session is `leader`,
///   `routed`, `follower` (read-only, with `ha.read_leases = all`) or `local`. Only a `local` read
///   may be stale, but what it shows is committed, so later reads must have it too.
public final class FreshnessChecker implements Checker {

    public static final String LOCAL = "local";

    /// A row's highest number that a client was told, and the event that told it.
    private record Floor(long n, long event) {}

    private record Begun(long event, Map<Long, Floor> floors) {}

    @Override
    public String name() {
        return "freshness";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        Map<Long, Floor> floors = new HashMap<>();
        Map<Long, Long> sent = new HashMap<>();
        Map<Long, Begun> open = new HashMap<>();
        for (var event : history.events()) {
            if (event.process() == Event.NEMESIS) {
                continue;
            }
            if (!event.isCompletion()) {
                if (event.function().equals("write")) {
                    sent.merge(
                            EventValues.number(event.value(), 0),
                            EventValues.number(event.value(), 1),
                            Math::max);
                }
                open.put(event.process(), new Begun(event.index(), Map.copyOf(floors)));
                continue;
            }
            var begun = open.remove(event.process());
            if (begun == null || event.type() != Event.Type.OK) {
                continue;
            }
            var value = event.value();
            if (event.function().equals("write")) {
                raise(floors, EventValues.number(value, 0), EventValues.number(value, 1), event);
                continue;
            }
            judge(begun, event, findings);
            for (int row = 0; row < EventValues.list(value, 1).size(); row++) {
                long n = EventValues.number(value, 1, row);
                if (n > sent.getOrDefault((long) row, 0L)) {
                    findings.add(
                            "phantom",
                            "no client has written %d to row %d".formatted(n, row),
                            List.of(event.index()));
                }
                raise(floors, row, n, event);
            }
        }
        return findings.verdict();
    }

    private static void raise(Map<Long, Floor> floors, long row, long n, Event told) {
        floors.merge(row, new Floor(n, told.index()), (old, now) -> now.n() > old.n() ? now : old);
    }

    private static void judge(Begun begun, Event read, Findings findings) {
        var session = EventValues.text(read.value(), 0);
        findings.count(session + " reads", 1);
        int rows = EventValues.list(read.value(), 1).size();
        if (begun.floors().keySet().stream().anyMatch(row -> row >= rows)) {
            findings.add(
                    "lost-write", "a read has only %d rows".formatted(rows), List.of(read.index()));
        }
        if (session.equals(LOCAL)) {
            return;
        }
        for (int row = 0; row < rows; row++) {
            long n = EventValues.number(read.value(), 1, row);
            var floor = begun.floors().get((long) row);
            if (floor != null && n < floor.n()) {
                findings.add(
                        "stale-read",
                        "a %s read at %s has %d in row %d; event %d had told %d before it began"
                                .formatted(
                                        session,
                                        read.about().node(),
                                        n,
                                        row,
                                        floor.event(),
                                        floor.n()),
                        List.of(floor.event(), begun.event(), read.index()));
                return;
            }
        }
    }
}
