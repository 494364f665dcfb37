package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Checks that fencing tokens increase, and that a write with an old token changes nothing.
///
/// Calls: `acquire` of `[lock, token]`; `release` of `[lock, token]`, which may revoke the lease;
/// and `fenced` of `[lock, token, value]`, a write conditional on holding the lock. Mutual
/// exclusion in real time is neither claimed nor checked.
public final class LockChecker implements Checker {

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        Map<Long, List<Op>> byLock = new HashMap<>();
        for (var op : history.ops()) {
            var isOfLock =
                    switch (op.function()) {
                        case "acquire", "release", "fenced" -> true;
                        default -> false;
                    };
            if (isOfLock && op.isOk()) {
                findings.count(op.function(), 1);
                byLock.computeIfAbsent(EventValues.number(op.value(), 0), _ -> new ArrayList<>())
                        .add(op);
            }
        }
        for (var ops : byLock.values()) {
            checkTokens(of(ops, "acquire"), findings);
            checkOrder(of(ops, "fenced"), findings);
            checkFences(ops, findings);
        }
        return findings.verdict();
    }

    private static List<Op> of(List<Op> ops, String function) {
        return ops.stream().filter(op -> op.function().equals(function)).toList();
    }

    private static long token(Op op) {
        return EventValues.number(op.value(), 1);
    }

    /// Checks that an acquire which starts after another has finished gets a greater token.
    private static void checkTokens(List<Op> acquires, Findings findings) {
        Map<Long, Op> holders = new HashMap<>();
        for (var op : acquires) {
            var other = holders.put(token(op), op);
            if (other != null) {
                findings.add("token-reuse", "two have token " + token(op), other, op);
            }
        }
        var greatest = new Greatest(acquires);
        for (var op : acquires) {
            var before = greatest.endedBefore(op.begin());
            if (before != null && token(before) > token(op)) {
                findings.add(
                        "token-regression",
                        "token %d was given, and %d to one who asked later"
                                .formatted(token(before), token(op)),
                        before,
                        op);
            }
        }
    }

    /// Checks that fenced writes take effect in the order of their tokens.
    private static void checkOrder(List<Op> fenced, Findings findings) {
        var byRevision = new ArrayList<>(fenced);
        byRevision.sort(Comparator.comparingLong(op -> op.about().revision()));
        @Nullable Op last = null;
        for (var op : byRevision) {
            if (last != null && token(op) < token(last)) {
                findings.add(
                        "fence-broken",
                        "token %d wrote at revision %d, and the older token %d after it, at %d"
                                .formatted(
                                        token(last),
                                        last.about().revision(),
                                        token(op),
                                        op.about().revision()),
                        last,
                        op);
            }
            last = last == null || token(op) >= token(last) ? op : last;
        }
    }

    /// Checks that no write succeeds with a token after a greater one was issued or the token was
    /// released.
    private static void checkFences(List<Op> ops, Findings findings) {
        var greatest = new Greatest(of(ops, "acquire"));
        Map<Long, Op> released = new HashMap<>();
        for (var op : of(ops, "release")) {
            released.merge(token(op), op, BinaryOperator.minBy(Comparator.comparingLong(Op::end)));
        }
        for (var op : of(ops, "fenced")) {
            var later = greatest.endedBefore(op.begin());
            var release = released.get(token(op));
            if (later != null && token(later) > token(op)) {
                findings.add(
                        "fence-broken",
                        "token %d wrote although token %d had been given"
                                .formatted(token(op), token(later)),
                        later,
                        op);
            } else if (release != null && release.end() < op.begin()) {
                findings.add(
                        "fence-broken",
                        "token %d wrote after it was given back".formatted(token(op)),
                        release,
                        op);
            }
        }
    }

    /// Finds the greatest token that was issued before a given event.
    private static final class Greatest {

        private final List<Op> byEnd;
        private final List<Op> greatest = new ArrayList<>();

        Greatest(List<Op> acquires) {
            byEnd = new ArrayList<>(acquires);
            byEnd.sort(Comparator.comparingLong(Op::end));
            for (var op : byEnd) {
                var isGreater = greatest.isEmpty() || token(op) > token(greatest.getLast());
                greatest.add(isGreater ? op : greatest.getLast());
            }
        }

        @Nullable Op endedBefore(long event) {
            var low = 0;
            var high = byEnd.size();
            while (low < high) {
                var middle = (low + high) >>> 1;
                if (byEnd.get(middle).end() < event) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low == 0 ? null : greatest.get(low - 1);
        }
    }
}
