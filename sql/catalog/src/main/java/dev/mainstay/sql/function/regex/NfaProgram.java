package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.CheckedList;
import java.util.List;

/// A regular expression compiled to a nondeterministic automaton. A program that is compiled
/// backwards matches the text from its end.
final class NfaProgram {

    /// The limit on instructions. Nested repetition counts multiply, as in `((a{99}){99}){99}`.
    private static final int MAX_SIZE = 100_000;

    /// An NFA instruction. Its integer components are the indexes of its successors.
    sealed interface Step {

        /// Consumes one character of the set.
        record Take(CharSet set, int next) implements Step {}

        record Fork(int first, int second) implements Step {}

        record At(RegexNode.Anchor anchor, int next) implements Step {}

        /// A lookahead or lookbehind: continues depending on whether its own automaton matches
        /// here.
        record Lookaround(Automaton automaton, boolean isNegative, int next) implements Step {}

        record End() implements Step {}
    }

    private final List<Step> building = new CheckedList<>();
    private final boolean isBackward;
    private boolean hasLookarounds;

    /// True while anchors are ignored: the text that a back reference repeats need not stand where
    /// the group stood.
    private boolean ignoresAnchors;

    private final Step[] steps;
    private final int start;

    NfaProgram(RegexNode re, boolean isBackward) {
        this.isBackward = isBackward;
        start = add(re, add(new Step.End()));
        steps = building.toArray(new Step[0]);
        building.clear();
    }

    int size() {
        return steps.length;
    }

    int start() {
        return start;
    }

    Step step(int index) {
        return steps[index];
    }

    boolean isBackward() {
        return isBackward;
    }

    /// Returns true if the program has a lookahead or lookbehind, so that a step depends on more
    /// than the adjacent characters.
    boolean hasLookarounds() {
        return hasLookarounds;
    }

    private int add(Step step) {
        if (building.size() == MAX_SIZE) {
            throw RegexErrors.tooComplex();
        }
        building.add(step);
        return building.size() - 1;
    }

    /// Compiles `re` to continue at `next`, and returns its first instruction.
    private int add(RegexNode re, int next) {
        return switch (re) {
            case RegexNode.One(var set) -> add(new Step.Take(set, next));
            case RegexNode.Sequence(var parts) -> addAll(parts, next);
            case RegexNode.Choice(var branches) -> {
                int entry = add(branches.getLast(), next);
                for (int i = branches.size() - 2; i >= 0; i--) {
                    entry = add(new Step.Fork(add(branches.get(i), next), entry));
                }
                yield entry;
            }
            case RegexNode.Repeat repeat -> add(repeat, next);
            case RegexNode.Group group -> add(group.part(), next);
            case RegexNode.BackReference reference -> addAgain(reference, next);
            case RegexNode.Anchor anchor -> ignoresAnchors ? next : add(new Step.At(anchor, next));
            case RegexNode.Lookaround look -> ignoresAnchors ? next : add(look, next);
        };
    }

    private int addAll(List<RegexNode> parts, int next) {
        int entry = next;
        for (var part : isBackward ? parts : parts.reversed()) {
            entry = add(part, entry);
        }
        return entry;
    }

    private int add(RegexNode.Repeat repeat, int next) {
        int entry = next;
        int copies = repeat.min();
        if (repeat.max() == RegexNode.UNLIMITED) {
            // Add the fork first, so that the body can loop back to it; then point the fork at the
            // body.
            int fork = add(new Step.Fork(next, next));
            int body = add(repeat.part(), fork);
            building.set(fork, new Step.Fork(body, next));
            entry = copies == 0 ? fork : body;
            copies = Math.max(copies - 1, 0);
        } else {
            for (int i = repeat.min(); i < repeat.max(); i++) {
                entry = add(new Step.Fork(add(repeat.part(), entry), next));
            }
        }
        for (int i = 0; i < copies; i++) {
            entry = add(repeat.part(), entry);
        }
        return entry;
    }

    private int addAgain(RegexNode.BackReference reference, int next) {
        boolean before = ignoresAnchors;
        ignoresAnchors = true;
        int entry = add(reference.part(), next);
        ignoresAnchors = before;
        return entry;
    }

    private int add(RegexNode.Lookaround look, int next) {
        hasLookarounds = true;
        var automaton = new Automaton(new NfaProgram(look.part(), look.isBehind()), false);
        return add(new Step.Lookaround(automaton, look.isNegative(), next));
    }
}
