package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.List;

/// Checks that transactions which change every row of a table are atomic, are applied once, and
/// lose no small write.
///
/// Calls:
///
/// - `rewrite` adds one to the generation of all rows;
/// - `touch` adds one to the counter of a single row;
/// - `look` of `[rows, lowest generation, highest generation, index entries of the highest
///   generation, sum of the counters]` reads the table on one node. A look in the mode `strict`
///   must show every write that was acknowledged before it began.
public final class LargeTransactionChecker implements Checker {
    private final long rows;

    /// @param rows how many rows the table always has
    public LargeTransactionChecker(long rows) {
        this.rows = rows;
    }

    @Override
    public String name() {
        return "large";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        history.ops().forEach(op -> findings.count(op.function(), 1));
        var rewrites = calls(history, "rewrite");
        var touches = calls(history, "touch");
        for (var look : calls(history, "look")) {
            if (!look.isOk()) {
                continue;
            }
            long generation = EventValues.number(look.value(), 2);
            if (EventValues.number(look.value(), 0) != rows
                    || EventValues.number(look.value(), 1) != generation
                    || EventValues.number(look.value(), 3) != rows) {
                findings.add("torn-transaction", "a node shows a part of a transaction", look);
            }
            judgeCount(look, generation, rewrites, findings);
            judgeCount(look, EventValues.number(look.value(), 4), touches, findings);
        }
        return findings.verdict();
    }

    private static List<Op> calls(RunHistory history, String function) {
        return history.ops().stream().filter(op -> op.function().equals(function)).toList();
    }

    private static void judgeCount(Op look, long seen, List<Op> writes, Findings findings) {
        long sure = 0;
        long possible = 0;
        for (var write : writes) {
            sure += write.isOk() && write.end() < look.begin() ? 1 : 0;
            possible += write.type() != Event.Type.FAIL && write.begin() < look.end() ? 1 : 0;
        }
        if (seen > possible) {
            findings.add(
                    "phantom", "%d writes show, of at most %d".formatted(seen, possible), look);
        } else if (seen < sure && look.invoke().about().mode().equals("strict")) {
            findings.add(
                    "lost-write", "%d writes show, of at least %d".formatted(seen, sure), look);
        }
    }
}
