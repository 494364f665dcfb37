package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A part of an expression that dissects its span of a match to find what its groups matched. The
/// span is already known to match; only a back reference can still reject it.
sealed interface SubExpression {

    /// Dissects a span and sets the groups of `run`. Returns false if that is impossible.
    boolean split(Run run, int start, int end);

    /// Returns the numbers of the groups in this part.
    List<Integer> groups();

    /// The state of dissecting one match: the text, and the start and end of each group, or -1.
    final class Run {

        /// The limit on steps, far above what a pattern without back references needs.
        private static final int MAX_STEPS = 5_000_000;

        private final CodePoints text;
        private final int[] places;
        private int steps;

        Run(CodePoints text, int groups) {
            this.text = text;
            places = new int[2 * groups + 2];
            Arrays.fill(places, -1);
        }

        int[] places() {
            return places;
        }

        private void set(int group, int start, int end) {
            places[2 * group] = start;
            places[2 * group + 1] = end;
        }

        private void forget(SubExpression piece) {
            for (int group : piece.groups()) {
                set(group, -1, -1);
            }
        }

        private void count() {
            Interrupts.check();
            if (++steps > MAX_STEPS) {
                throw RegexErrors.tooComplex();
            }
        }
    }

    /// A part without groups, which needs no dissection.
    record Plain() implements SubExpression {

        @Override
        public boolean split(Run run, int start, int end) {
            return true;
        }

        @Override
        public List<Integer> groups() {
            return List.of();
        }
    }

    record Group(int number, SubExpression part, List<Integer> groups) implements SubExpression {

        @Override
        public boolean split(Run run, int start, int end) {
            if (!part.split(run, start, end)) {
                return false;
            }
            run.set(number, start, end);
            return true;
        }
    }

    record Again(int group, RegexOptions options) implements SubExpression {

        @Override
        public boolean split(Run run, int start, int end) {
            run.count();
            int from = run.places[2 * group];
            int length = run.places[2 * group + 1] - from;
            if (from < 0 || length != end - start) {
                return false;
            }
            for (int i = 0; i < length; i++) {
                int a = run.text.at(from + i);
                int b = run.text.at(start + i);
                if (a != b
                        && !(options.isAnyCase()
                                && CharSet.ofAnyCase(a, options.isAscii()).contains(b))) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public List<Integer> groups() {
            return List.of();
        }
    }

    /// A concatenation of two parts. The first matches as much, or as little, as the second allows.
    ///
    /// @param left finds where the first part may end
    /// @param right finds, from the end, where the second part may begin
    record Pair(
            SubExpression first,
            SubExpression second,
            Automaton left,
            Automaton right,
            boolean isShorter,
            List<Integer> groups)
            implements SubExpression {

        @Override
        public boolean split(Run run, int start, int end) {
            var middles = left.ends(run.text, start, end);
            middles.and(right.ends(run.text, end, start));
            int middle = isShorter ? middles.nextSetBit(start) : middles.previousSetBit(end);
            while (middle >= 0) {
                run.count();
                if (first.split(run, start, middle) && second.split(run, middle, end)) {
                    return true;
                }
                run.forget(this);
                middle =
                        isShorter
                                ? middles.nextSetBit(middle + 1)
                                : middle == 0 ? -1 : middles.previousSetBit(middle - 1);
            }
            return false;
        }
    }

    /// An alternation, which takes the first branch that matches the whole span.
    record Choice(List<SubExpression> branches, List<Automaton> automata, List<Integer> groups)
            implements SubExpression {

        @Override
        public boolean split(Run run, int start, int end) {
            for (int i = 0; i < branches.size(); i++) {
                run.count();
                if (automata.get(i).matches(run.text, start, end)) {
                    if (branches.get(i).split(run, start, end)) {
                        return true;
                    }
                    run.forget(this);
                }
            }
            return false;
        }
    }

    /// A repetition, whose groups report the last iteration.
    ///
    /// @param once finds where one iteration may end
    /// @param rest finds, from the end, where the remaining iterations may begin
    record Repeat(
            SubExpression part,
            int min,
            int max,
            Automaton once,
            Automaton rest,
            boolean isShorter,
            boolean isCertain,
            List<Integer> groups)
            implements SubExpression {

        private static final int MAX_DEPTH = 1_000;

        @Override
        public boolean split(Run run, int start, int end) {
            if (start == end && min == 0) {
                return !once.matches(run.text, start, end) || part.split(run, start, end);
            }
            return (isCertain && max == RegexNode.UNLIMITED)
                    ? splitLast(run, start, end)
                    : split(run, start, end, 0, new HashSet<>());
        }

        /// Dissects only the last iteration. Without back references, the earlier iterations can be
        /// chosen without backtracking.
        private boolean splitLast(Run run, int start, int end) {
            var possible = rest.ends(run.text, end, start);
            int at = start;
            while (true) {
                int next = next(once.ends(run.text, at, end), possible, at, end);
                if (next == end) {
                    return part.split(run, at, end);
                }
                at = next;
            }
        }

        private int next(BitSet ends, BitSet possible, int at, int end) {
            ends.clear(at);
            ends.and(possible);
            return isShorter ? ends.nextSetBit(at) : ends.previousSetBit(end);
        }

        private boolean split(Run run, int at, int end, int times, Set<Long> failed) {
            long key = (long) times << 32 | at;
            if (times == max || times > MAX_DEPTH || failed.contains(key)) {
                if (times > MAX_DEPTH) {
                    throw RegexErrors.tooComplex();
                }
                return false;
            }
            var ends = once.ends(run.text, at, end);
            if (min - times <= end - at) {
                ends.clear(at);
            }
            int next = isShorter ? ends.nextSetBit(at) : ends.previousSetBit(end);
            while (next >= 0) {
                run.count();
                run.forget(this);
                if (part.split(run, at, next)
                        && ((next == end && times + 1 >= min)
                                || split(run, next, end, times + 1, failed))) {
                    return true;
                }
                next =
                        isShorter
                                ? ends.nextSetBit(next + 1)
                                : next == 0 ? -1 : ends.previousSetBit(next - 1);
            }
            if (isCertain) {
                failed.add(key);
            }
            return false;
        }
    }
}
