package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Checks the constraints that the database enforces itself.
///
/// Calls:
///
/// - `take` of `[name, owner, number]` claims a unique name, and returns a number from a sequence;
/// - `look` of `[duplicate names, duplicate numbers, orphans, on duty]` counts rows on one node;
/// - `names` of `[[name, owner, number], …]` reads all of a node's names at the end.
///
/// All other calls change the rows that `look` counts.
public final class RulesChecker implements Checker {

    @Override
    public String name() {
        return "rules";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        Map<Long, Op> takes = new HashMap<>();
        List<Op> ends = new ArrayList<>();
        for (var op : history.ops()) {
            findings.count(op.function(), 1);
            switch (op.function()) {
                case "take" -> takes.put(EventValues.number(op.value(), 1), op);
                case "look" -> judgeLook(op, findings);
                case "names" -> ends.add(op);
                default -> {}
            }
        }
        judgeTold(takes.values(), findings);
        ends.removeIf(end -> !end.isOk());
        for (var end : ends) {
            judgeEnd(end, takes, findings);
        }
        return findings.verdict();
    }

    private static void judgeLook(Op look, Findings findings) {
        if (!look.isOk()) {
            return;
        }
        if (EventValues.number(look.value(), 0) != 0) {
            findings.add("duplicate-name", "a unique key is there twice", look);
        }
        if (EventValues.number(look.value(), 1) != 0) {
            findings.add("repeated-number", "a sequence gave a number twice", look);
        }
        if (EventValues.number(look.value(), 2) != 0) {
            findings.add("orphan", "a row refers to one that is not there", look);
        }
        if (EventValues.number(look.value(), 3) == 0) {
            findings.add("write-skew", "nobody is on duty", look);
        }
    }

    /// Checks that no name and no number was acknowledged twice.
    private static void judgeTold(Iterable<Op> takes, Findings findings) {
        Map<Long, Op> names = new HashMap<>();
        Map<Long, Op> numbers = new HashMap<>();
        for (var take : takes) {
            if (take.isOk()) {
                var other = names.put(EventValues.number(take.value(), 0), take);
                if (other != null) {
                    findings.add("duplicate-name", "two were told that they have it", other, take);
                }
                other = numbers.put(EventValues.number(take.value(), 2), take);
                if (other != null) {
                    findings.add("repeated-number", "two were told the same", other, take);
                }
            }
        }
    }

    private static void judgeEnd(Op end, Map<Long, Op> takes, Findings findings) {
        var owners = new HashSet<Long>();
        for (var row : EventValues.list(end.value())) {
            long owner = EventValues.number(row, 1);
            owners.add(owner);
            var take = takes.get(owner);
            if (take == null || take.type() == Event.Type.FAIL) {
                findings.add("phantom", "nobody got it, and it is there: " + row, end);
            } else if (take.isOk() && !Objects.equals(take.value(), row)) {
                findings.add("diverged", "acknowledged otherwise: " + row, take, end);
            }
        }
        takes.forEach((owner, take) -> {
            if (take.isOk() && !owners.contains(owner)) {
                findings.add("lost-write", "it was acknowledged, and is not there", take, end);
            }
        });
    }
}
