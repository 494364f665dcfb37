package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.regex.RegexNode.Side;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A lazily built DFA for an [NfaProgram]. Each state is a set of NFA instructions. States and
/// transitions are cached, so a pattern soon costs one lookup per character. Thread-safe.
final class Automaton {

    private static final int ASCII = 128;

    /// The total size of the cached states, in bits, at which the cache is dropped.
    private static final long MAX_BITS = 32_000_000;

    private static final int MAX_STATES = 5_000;

    /// The approximate memory of a state with its transitions.
    private static final int STATE_BYTES = 1_024;

    private final NfaProgram program;
    private final boolean isSearch;
    private final int maxStates;
    private final Map<Side, State> starts = new EnumMap<>(Side.class);
    private volatile Map<State, State> states = new ConcurrentHashMap<>();

    /// @param isSearch whether a match may begin at any position, not only at the first
    Automaton(NfaProgram program, boolean isSearch) {
        this.program = program;
        this.isSearch = isSearch;
        maxStates = (int) Math.min(MAX_STATES, 16 + MAX_BITS / program.size());
        for (var side : Side.values()) {
            starts.put(side, new State(new int[] {program.start()}, side));
        }
    }

    /// A DFA state: the NFA instructions that wait for the next character, and the kind of the
    /// previous character.
    private static final class State {

        private final int[] waiting;
        private final Side behind;
        private final @Nullable Edge[] moves = new @Nullable Edge[ASCII + 1];
        private volatile Map<Integer, Edge> others = Map.of();

        State(int[] waiting, Side behind) {
            this.waiting = waiting;
            this.behind = behind;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof State state
                    && behind == state.behind
                    && Arrays.equals(waiting, state.waiting);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(waiting) * 31 + behind.hashCode();
        }
    }

    /// A transition on one character: whether a match ends before it, and the next state, or null
    /// if there is none.
    private record Edge(boolean isEnd, @Nullable State next) {}

    /// Returns the position between `from` and `limit` at which the last match ends, or the first
    /// if `isFirst`. Returns -1 if there is no match.
    int end(CodePoints text, int from, int limit, boolean isFirst) {
        int found = -1;
        int direction = program.isBackward() ? -1 : 1;
        State state = start(text, from);
        for (int at = from; state != null; at += direction) {
            var move = move(state, text, at);
            if (move.isEnd) {
                found = at;
                if (isFirst) {
                    return found;
                }
            }
            if (at == limit) {
                return found;
            }
            state = move.next;
        }
        return found;
    }

    /// Returns all positions at which a match ends.
    BitSet ends(CodePoints text, int from, int limit) {
        var found = new BitSet();
        int direction = program.isBackward() ? -1 : 1;
        State state = start(text, from);
        for (int at = from; state != null; at += direction) {
            var move = move(state, text, at);
            if (move.isEnd) {
                found.set(at);
            }
            if (at == limit) {
                return found;
            }
            state = move.next;
        }
        return found;
    }

    boolean matches(CodePoints text, int from, int to) {
        return ends(text, from, to).get(to);
    }

    private State start(CodePoints text, int at) {
        var behind = text.side(program.isBackward() ? at : at - 1);
        var known = starts.get(behind);
        if (known == null) {
            throw new AssertionError(behind);
        }
        return known;
    }

    private State intern(State state) {
        var known = states.get(state);
        if (known != null) {
            return known;
        }
        if (states.size() >= maxStates) {
            // Matches in progress keep their references to the old states.
            states = new ConcurrentHashMap<>();
        }
        states.put(state, state);
        Regex.grow(STATE_BYTES + 4L * state.waiting.length);
        return state;
    }

    private Edge move(State state, CodePoints text, int at) {
        Interrupts.check();
        int ahead = program.isBackward() ? at - 1 : at;
        int c = ahead < 0 || ahead >= text.length() ? -1 : text.at(ahead);
        if (program.hasLookarounds()) {
            return make(state, c, text, at);
        }
        if (c >= ASCII) {
            return moveOver(c, state, text, at);
        }
        int index = c < 0 ? ASCII : c;
        var known = state.moves[index];
        if (known == null) {
            known = make(state, c, text, at);
            state.moves[index] = known;
        }
        return known;
    }

    /// Returns the transition on a non-ASCII character. A state meets few such characters, so its
    /// map is copied on write.
    private Edge moveOver(int c, State state, CodePoints text, int at) {
        var known = state.others.get(c);
        if (known == null) {
            known = make(state, c, text, at);
            if (state.others.size() < ASCII) {
                var copy = new HashMap<>(state.others);
                copy.put(c, known);
                state.others = copy;
            }
        }
        return known;
    }

    /// Computes a transition.
    ///
    /// @param c the next character, or -1 at the end of the text
    private Edge make(State state, int c, CodePoints text, int at) {
        Side ahead = c < 0 ? Side.NOTHING : Side.of(c);
        Side left = program.isBackward() ? ahead : state.behind;
        Side right = program.isBackward() ? state.behind : ahead;
        boolean isEnd = false;
        var seen = new BitSet(program.size());
        var taken = new BitSet(program.size());
        int[] stack = new int[program.size() + state.waiting.length];
        int size = 0;
        for (int step : state.waiting) {
            stack[size++] = step;
            seen.set(step);
        }
        while (size > 0) {
            int next = -1;
            switch (program.step(stack[--size])) {
                case NfaProgram.Step.End _ -> isEnd = true;
                case NfaProgram.Step.Take take -> {
                    if (c >= 0 && take.set().contains(c)) {
                        taken.set(take.next());
                    }
                }
                case NfaProgram.Step.At place ->
                        next = place.anchor().isAt(left, right) ? place.next() : -1;
                case NfaProgram.Step.Lookaround look ->
                        next = isThere(look, text, at) ? look.next() : -1;
                case NfaProgram.Step.Fork fork -> {
                    if (!seen.get(fork.second())) {
                        seen.set(fork.second());
                        stack[size++] = fork.second();
                    }
                    next = fork.first();
                }
            }
            if (next >= 0 && !seen.get(next)) {
                seen.set(next);
                stack[size++] = next;
            }
        }
        if (isSearch) {
            taken.set(program.start());
        }
        return new Edge(
                isEnd,
                taken.isEmpty() || c < 0
                        ? null
                        : intern(new State(taken.stream().toArray(), Side.of(c))));
    }

    private static boolean isThere(NfaProgram.Step.Lookaround look, CodePoints text, int at) {
        int limit = look.automaton().program.isBackward() ? 0 : text.length();
        return look.automaton().end(text, at, limit, true) >= 0 != look.isNegative();
    }
}
