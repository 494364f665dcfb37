package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.checker.GroupWrites.Row;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Checks that the archive has no gap, verifies, and restores what the clients saw.
///
/// Calls:
///
/// - `change`, which [GroupWrites] describes;
/// - `point` of a name creates a restore point. Its restore has every transaction that was
///   acknowledged before the call, and none that began after the call;
/// - `look` of `[LSN, rows]` reads all rows on one node. The restore of that LSN has exactly those
///   rows;
/// - `window` of the number of rows in `ha.recovery_window`, once the archive is complete;
/// - `verify` runs `mainstay archive verify`;
/// - `restore` of `[target, rows]`. The target is a name or an LSN, or is empty for the newest
///   state. That state has every transaction that was acknowledged before the call `window`.
public final class RestoreChecker implements Checker {

    @Override
    public String name() {
        return "restores";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var writes = new GroupWrites(history);
        var targets = new HashMap<String, Op>();
        for (var op : history.ops()) {
            switch (op.function()) {
                case "point", "look", "window" -> noteTarget(op, targets, findings);
                case "verify" -> judgeCommand(op, "not-verified", findings);
                case "restore" -> {
                    judgeCommand(op, "not-restored", findings);
                    if (op.isOk()) {
                        var target = targets.get(EventValues.text(op.value(), 0));
                        judgeRows(op, Objects.requireNonNull(target), writes, findings);
                    }
                }
                default -> {}
            }
        }
        var verdict = findings.verdict();
        return verdict.isValid()
                        && !verdict.counts().keySet().containsAll(List.of("verify", "restore"))
                ? CheckerVerdict.unknown(name(), "the archive was not tried", verdict.counts())
                : verdict;
    }

    private static void noteTarget(Op op, Map<String, Op> targets, Findings findings) {
        if (!op.isOk()) {
            return;
        }
        switch (op.function()) {
            case "point" -> targets.put(EventValues.text(op.value()), op);
            case "look" -> {
                var other = targets.put(EventValues.text(op.value(), 0), op);
                if (other != null && !rows(other).equals(rows(op))) {
                    findings.add("ambiguous-lsn", "two reads of one LSN differ", other, op);
                }
            }
            default -> {
                targets.put("", op);
                var windows = EventValues.number(op.value());
                if (windows != 1) {
                    findings.add("archive-gap", "%d recovery windows".formatted(windows), op);
                }
            }
        }
    }

    private static void judgeCommand(Op op, String anomaly, Findings findings) {
        findings.count(op.function(), 1);
        if (!op.isOk()) {
            var failure = op.completion() == null ? null : op.completion().failure();
            findings.add(anomaly, failure == null ? "it did not end" : failure.message(), op);
        }
    }

    private static List<Row> rows(Op op) {
        return GroupWrites.rows(EventValues.list(op.value(), 1));
    }

    private static void judgeRows(Op restore, Op target, GroupWrites writes, Findings findings) {
        if (!target.function().equals("look")) {
            judgeRange(restore, target, writes, findings);
        } else if (!rows(restore).equals(rows(target))) {
            findings.add(
                    "restore-differs",
                    "the restore has %s%nthe client saw %s".formatted(rows(restore), rows(target)),
                    target,
                    restore);
        }
    }

    /// Checks that each group is as one of its transactions left it, at a time within `target`.
    private static void judgeRange(Op restore, Op target, GroupWrites writes, Findings findings) {
        var steps = new HashMap<Long, Long>();
        for (var rows : GroupWrites.byGroup(rows(restore)).values()) {
            var head = rows.getFirst();
            var write = writes.of(head);
            var first = Row.firstHead(head.group());
            steps.put(head.group(), head.value());
            if (write == null && !head.equals(first)) {
                findings.add("phantom", "no client has committed the head " + head, restore);
            } else if (!rows.equals(write == null ? List.of(first) : write.rows())) {
                findings.add("torn-transaction", "no transaction has left " + rows, restore);
            } else if (write != null && write.call().begin() > target.end()) {
                findings.add(
                        "beyond-target",
                        write + " began after the target, and is restored",
                        target,
                        write.call(),
                        restore);
            }
        }
        for (var write : writes.all()) {
            if (write.call().end() < target.begin()
                    && write.step() > steps.getOrDefault(write.group(), 0L)) {
                findings.add(
                        "lost-write",
                        write + " was acknowledged before the target, and is not restored",
                        write.call(),
                        target,
                        restore);
            }
        }
    }
}
