package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.HashMap;

/// Checks that a transaction has held its locks for as long as it got answers.
///
/// - `increment` locks one row, and adds one to another. Its value is `[new number]`. If two such
///   calls have the same, that is a `lost-update`.
/// - `count` locks a table, and counts its rows twice, beside calls of `insert`. If its two numbers
///   differ, that is a `write-under-lock`. So it is for `reread`, which takes the lock of
///   `increment`, and reads its number twice.
/// - `mark` writes its `[number]` into a row. `peek` overwrites that row, and rolls back. If its
///   value is the number of a `mark` that has failed, that is a `dirty-read`.
public final class GuardChecker implements Checker {

    @Override
    public String name() {
        return "guards";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var failed = new HashMap<Long, Op>();
        history.ops().stream()
                .filter(op -> op.function().equals("mark") && op.type() == Event.Type.FAIL)
                .forEach(op -> failed.put(EventValues.number(op.value(), 0), op));
        var written = new HashMap<Long, Op>();
        for (var op : history.ops().stream().filter(Op::isOk).toList()) {
            findings.count(op.function(), 1);
            if (op.function().equals("increment")) {
                var other = written.put(EventValues.number(op.value(), 0), op);
                if (other != null) {
                    findings.add(
                            "lost-update",
                            "two holders of a row lock wrote " + op.value(),
                            other,
                            op);
                }
            } else if (op.function().equals("peek")) {
                var writer = failed.get(EventValues.number(op.value(), 0));
                if (writer != null) {
                    findings.add(
                            "dirty-read",
                            "a session saw the failed mark " + op.value(),
                            writer,
                            op);
                }
            } else if ((op.function().equals("count") || op.function().equals("reread"))
                    && EventValues.number(op.value(), 0) != EventValues.number(op.value(), 1)) {
                findings.add("write-under-lock", "the holder of a lock read " + op.value(), op);
            }
        }
        return findings.verdict();
    }
}
