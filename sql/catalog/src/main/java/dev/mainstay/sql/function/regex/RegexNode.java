package dev.mainstay.sql.function.regex;

import java.util.List;

/// A regular expression as a tree.
sealed interface RegexNode {

    /// A node's preference for the longest or the shortest match.
    enum Preference {
        NONE,
        LONGER,
        SHORTER
    }

    /// One character out of a set.
    record One(CharSet set) implements RegexNode {}

    /// A concatenation. Without parts it matches the empty text.
    record Sequence(List<RegexNode> parts) implements RegexNode {}

    /// Two or more alternatives.
    record Choice(List<RegexNode> branches) implements RegexNode {}

    /// A repetition.
    ///
    /// @param max [#UNLIMITED] if there is no upper bound
    record Repeat(RegexNode part, int min, int max, Preference preference) implements RegexNode {}

    /// Capturing parentheses, numbered from 1.
    record Group(int number, RegexNode part) implements RegexNode {}

    /// Matches the same text that an earlier group matched. `part` is that group's expression.
    record BackReference(int number, RegexNode part) implements RegexNode {}

    /// A zero-width assertion about the position between two characters.
    record Anchor(Edge edge, boolean isAscii) implements RegexNode {
        boolean isAt(Side left, Side right) {
            return edge.isAt(left, right, isAscii);
        }
    }

    /// A lookahead such as `(?=…)` or a lookbehind, positive or negative.
    record Lookaround(RegexNode part, boolean isBehind, boolean isNegative) implements RegexNode {}

    int UNLIMITED = Integer.MAX_VALUE;

    enum Edge {
        TEXT_START,
        TEXT_END,
        LINE_START,
        LINE_END,
        WORD_START,
        WORD_END,
        WORD_EDGE,
        NO_WORD_EDGE;

        /// Returns true if the assertion holds between characters of these two kinds.
        boolean isAt(Side left, Side right, boolean isAscii) {
            boolean isWordLeft = left.isWord(isAscii);
            boolean isWordRight = right.isWord(isAscii);
            return switch (this) {
                case TEXT_START -> left == Side.NOTHING;
                case TEXT_END -> right == Side.NOTHING;
                case LINE_START -> left == Side.NOTHING || left == Side.NEWLINE;
                case LINE_END -> right == Side.NOTHING || right == Side.NEWLINE;
                case WORD_START -> !isWordLeft && isWordRight;
                case WORD_END -> isWordLeft && !isWordRight;
                case WORD_EDGE -> isWordLeft != isWordRight;
                case NO_WORD_EDGE -> isWordLeft == isWordRight;
            };
        }
    }

    /// The kind of character on one side of a position.
    enum Side {
        NOTHING,
        NEWLINE,
        ASCII_WORD,
        OTHER_WORD,
        OTHER;

        static Side of(int c) {
            if (CharClass.isWord(c)) {
                return c < 0x80 ? ASCII_WORD : OTHER_WORD;
            }
            return c == '\n' ? NEWLINE : OTHER;
        }

        boolean isWord(boolean isAscii) {
            return this == ASCII_WORD || (this == OTHER_WORD && !isAscii);
        }
    }

    /// Returns true if the node contains a group or a back reference, so that a match must be
    /// dissected.
    default boolean hasParts() {
        return switch (this) {
            case One _, Anchor _, Lookaround _ -> false;
            case Group _, BackReference _ -> true;
            case Sequence(var parts) -> parts.stream().anyMatch(RegexNode::hasParts);
            case Choice(var branches) -> branches.stream().anyMatch(RegexNode::hasParts);
            case Repeat repeat -> repeat.part.hasParts();
        };
    }

    /// Returns the node's preference. An alternation prefers the longest match; a sequence takes
    /// the preference of its first part that has one.
    default Preference preference() {
        return switch (this) {
            case One _, Anchor _, Lookaround _, BackReference _ -> Preference.NONE;
            case Group group -> group.part.preference();
            case Choice _ -> Preference.LONGER;
            case Repeat repeat ->
                    repeat.preference == Preference.NONE
                            ? repeat.part.preference()
                            : repeat.preference;
            case Sequence(var parts) -> {
                for (var part : parts) {
                    if (part.preference() != Preference.NONE) {
                        yield part.preference();
                    }
                }
                yield Preference.NONE;
            }
        };
    }

    /// Returns true if the node contains both greedy and non-greedy parts.
    default boolean isMixed() {
        return prefers(Preference.LONGER) && prefers(Preference.SHORTER);
    }

    private boolean prefers(Preference wanted) {
        return switch (this) {
            case One _, Anchor _, Lookaround _, BackReference _ -> false;
            case Group group -> group.part.prefers(wanted);
            case Choice(var branches) ->
                    wanted == Preference.LONGER
                            || branches.stream().anyMatch(branch -> branch.prefers(wanted));
            case Repeat repeat -> repeat.preference == wanted || repeat.part.prefers(wanted);
            case Sequence(var parts) -> parts.stream().anyMatch(part -> part.prefers(wanted));
        };
    }
}
