package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;

/// Checks a row to which every writer adds 1, in the same transaction as to a row of its own. The
/// shared row must equal the sum of the others, whichever transactions have committed.
///
/// Calls:
///
/// - `add` of `[writer]`;
/// - `read` of `[shared, sum]`, from one snapshot. A greater `shared` holds the addition of a
///   transaction that has not committed (`G1a`), and a smaller one is a `lost-update`.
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
        return findings.verdict();
    }
}
