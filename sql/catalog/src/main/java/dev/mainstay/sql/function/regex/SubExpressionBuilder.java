package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.regex.RegexNode.Preference;
import java.util.List;

/// Builds the [SubExpression]s of an expression. Adjacent parts without groups stay one piece while
/// they have the same preference, because PostgreSQL also treats them as a whole.
record SubExpressionBuilder(RegexOptions options) {

    private static final SubExpression PLAIN = new SubExpression.Plain();

    private static Automaton automaton(RegexNode re, boolean isBackward) {
        return new Automaton(new NfaProgram(re, isBackward), false);
    }

    SubExpression build(RegexNode re) {
        return switch (re) {
            case RegexNode.One _, RegexNode.Anchor _, RegexNode.Lookaround _ -> PLAIN;
            case RegexNode _ when !re.hasParts() -> PLAIN;
            case RegexNode.Group(int number, var part) -> {
                var piece = build(part);
                var groups = new CheckedList<>(piece.groups());
                groups.add(number);
                yield new SubExpression.Group(number, piece, groups);
            }
            case RegexNode.BackReference reference ->
                    new SubExpression.Again(reference.number(), options);
            case RegexNode.Choice(var branches) -> {
                var pieces = branches.stream().map(this::build).toList();
                yield new SubExpression.Choice(
                        pieces,
                        branches.stream().map(branch -> automaton(branch, false)).toList(),
                        groups(pieces));
            }
            case RegexNode.Repeat repeat -> repeat(repeat);
            case RegexNode.Sequence(var parts) -> sequence(parts);
        };
    }

    private static List<Integer> groups(List<SubExpression> pieces) {
        return pieces.stream().flatMap(piece -> piece.groups().stream()).toList();
    }

    private SubExpression sequence(List<RegexNode> parts) {
        int end = 0;
        var together = new CheckedList<RegexNode>();
        while (end < parts.size() && !parts.get(end).hasParts()) {
            together.add(parts.get(end));
            if (together.size() > 1 && new RegexNode.Sequence(together).isMixed()) {
                together.removeLast();
                break;
            }
            end++;
        }
        if (end == parts.size()) {
            return PLAIN;
        }
        RegexNode first = end == 0 ? parts.getFirst() : new RegexNode.Sequence(together);
        var rest = parts.subList(Math.max(end, 1), parts.size());
        return rest.isEmpty()
                ? build(first)
                : pair(first, build(first), new RegexNode.Sequence(rest), sequence(rest));
    }

    private static SubExpression pair(
            RegexNode left, SubExpression first, RegexNode right, SubExpression second) {
        return new SubExpression.Pair(
                first,
                second,
                automaton(left, false),
                automaton(right, true),
                left.preference() == Preference.SHORTER,
                groups(List.of(first, second)));
    }

    private SubExpression repeat(RegexNode.Repeat repeat) {
        var part = repeat.part();
        var piece = build(part);
        boolean isCertain = !hasReferences(part);
        if (repeat.min() == 1 && repeat.max() == 1) {
            return piece;
        }
        if (repeat.min() > 0 && isCertain) {
            // Only the last iteration sets the groups, so all earlier iterations form one piece.
            int max = repeat.max() == RegexNode.UNLIMITED ? RegexNode.UNLIMITED : repeat.max() - 1;
            var others = new RegexNode.Repeat(part, repeat.min() - 1, max, repeat.preference());
            return pair(others, PLAIN, part, piece);
        }
        return new SubExpression.Repeat(
                piece,
                repeat.min(),
                repeat.max(),
                automaton(part, false),
                automaton(
                        new RegexNode.Repeat(part, 0, RegexNode.UNLIMITED, Preference.LONGER),
                        true),
                part.preference() == Preference.SHORTER,
                isCertain,
                piece.groups());
    }

    /// Returns true if the expression has back references, so that a match must be dissected to be
    /// confirmed.
    static boolean hasReferences(RegexNode re) {
        return switch (re) {
            case RegexNode.One _, RegexNode.Anchor _, RegexNode.Lookaround _ -> false;
            case RegexNode.BackReference _ -> true;
            case RegexNode.Group group -> hasReferences(group.part());
            case RegexNode.Choice(var branches) ->
                    branches.stream().anyMatch(SubExpressionBuilder::hasReferences);
            case RegexNode.Repeat repeat -> hasReferences(repeat.part());
            case RegexNode.Sequence(var parts) ->
                    parts.stream().anyMatch(SubExpressionBuilder::hasReferences);
        };
    }
}
