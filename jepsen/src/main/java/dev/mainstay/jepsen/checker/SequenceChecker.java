package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;

/// Checks the values of sequences.
///
/// The calls are `draw` of `[sequence, rows]`, with a value in each row, and `set` of `[sequence,
/// value]`. One client sets ever higher multiples of [#RANGE], so a value names the `set` before
/// it. A `set` that got an error may take effect at any later time, and so move its sequence back.
///
/// | anomaly | meaning |
/// |---|---|
/// | `repeated-value` | two draws got the same value |
/// | `lost-setval` | a draw got less than a `set` that had returned before the draw began |
/// | `sequence-goes-back` | a draw got less than another that had returned before it began |
public final class SequenceChecker implements Checker {

    public static final long RANGE = 1_000_000_000;

    private record Value(Op call, long number) {}

    @Override
    public String name() {
        return "sequence";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        history.ops().stream()
                .collect(Collectors.groupingBy(op -> EventValues.number(op.value(), 0)))
                .forEach((_, calls) -> judge(calls, findings));
        return findings.verdict();
    }

    private static void judge(List<Op> calls, Findings findings) {
        var values = new ArrayList<Value>();
        var uncertain = new HashSet<Long>();
        for (var call : calls) {
            if (isSet(call) && call.isOk()) {
                values.add(new Value(call, EventValues.number(call.value(), 1)));
            } else if (isSet(call)) {
                uncertain.add(EventValues.number(call.value(), 1) / RANGE);
            } else if (call.isOk()) {
                EventValues.list(call.value(), 1)
                        .forEach(row -> values.add(new Value(call, EventValues.number(row, 0))));
            }
        }
        findings.count("values", values.size());
        values.sort(Comparator.comparingLong(Value::number).reversed());
        // Of all higher values, this one has returned first.
        int earliest = 0;
        for (int i = 1; i < values.size(); i++) {
            var value = values.get(i);
            var higher = values.get(earliest);
            if (value.number == values.get(i - 1).number) {
                findings.add(
                        "repeated-value",
                        value.number + " was drawn twice",
                        values.get(i - 1).call,
                        value.call);
            } else if (higher.call.end() < value.call.begin()
                    && !uncertain.contains(value.number / RANGE)) {
                findings.add(
                        isSet(higher.call) ? "lost-setval" : "sequence-goes-back",
                        "%d was drawn after a %s of %d"
                                .formatted(value.number, higher.call.function(), higher.number),
                        higher.call,
                        value.call);
            }
            earliest = value.call.end() < higher.call.end() ? i : earliest;
        }
    }

    private static boolean isSet(Op call) {
        return call.function().equals("set");
    }
}
