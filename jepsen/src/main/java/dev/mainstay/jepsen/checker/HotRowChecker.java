package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.HashMap;
import java.util.List;

/// Checks a row to which every writer adds 1, in the same transaction as to a row of its own. The
/// shared row must equal the sum of the others, whichever transactions have committed.
///
/// Calls:
///
/// - `add` of `[writer]`;
/// - `read` of `[shared, sum]`, from one snapshot. A greater `shared` holds the addition of a
///   transaction that has not committed (`G1a`), and a smaller one is a `lost-update`. The sum must
///   have every addition that was acknowledged before the read (`lost-write`), and none that has
///   failed (`phantom`).
public final class HotRowChecker implements Checker {

    @Override
    public String name() {
        return "hot-row";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        for (var op : history.ops()) {
            if (op.isOk() && op.function().equals("read")) {
                findings.count("reads", 1);
                long shared = EventValues.number(op.value(), 0);
                long sum = EventValues.number(op.value(), 1);
                if (shared != sum) {
                    findings.add(
                            shared > sum ? "G1a" : "lost-update",
                            "the shared row is %d after %d additions".formatted(shared, sum),
                            op);
                    break;
                }
            }
        }
        judgeSums(history, findings);
        return findings.verdict();
    }

    private static void judgeSums(RunHistory history, Findings findings) {
        long acknowledged = 0;
        long possible = 0;
        // By process, the additions that were acknowledged when its read began.
        var floors = new HashMap<Long, Long>();
        for (var event : history.events()) {
            if (event.function().equals("add")) {
                switch (event.type()) {
                    case INVOKE -> possible++;
                    case OK -> acknowledged++;
                    case FAIL -> possible--;
                    case INFO -> {}
                }
            } else if (!event.isCompletion()) {
                floors.put(event.process(), acknowledged);
            } else if (event.type() == Event.Type.OK && event.function().equals("read")) {
                long sum = EventValues.number(event.value(), 1);
                long floor = floors.getOrDefault(event.process(), 0L);
                if (sum < floor || sum > possible) {
                    findings.add(
                            sum < floor ? "lost-write" : "phantom",
                            "%d additions show, of %d to %d".formatted(sum, floor, possible),
                            List.of(event.index()));
                }
            }
        }
    }
}
