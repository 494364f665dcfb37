package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.RunHistory;

/// Checks that indexes agree with their table.
///
/// A call `compare` of `[plain, unique]` counts on one node, for each of two indexes, the rows that
/// only one of an index scan and a table scan finds. A call `change` writes a row or runs DDL.
public final class IndexChecker implements Checker {

    @Override
    public String name() {
        return "indexes";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        for (var op : history.ops()) {
            findings.count(op.function(), 1);
            if (op.function().equals("compare")
                    && op.isOk()
                    && EventValues.number(op.value(), 0) + EventValues.number(op.value(), 1) != 0) {
                findings.add("index-differs", "an index does not find the rows of its table", op);
            }
        }
        return findings.verdict();
    }
}
