package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.regex.Re.Preference;
import java.util.List;

/// Makes [Piece]s of an expression. Neighbours without groups stay together as one piece, as long
/// as they prefer the same: PostgreSQL decides on them as a whole too.
record PieceBuilder(boolean isAnyCase) {

    private static final Piece PLAIN = new Piece.Plain();

    private static Automaton automaton(Re re, boolean isBackward) {
        return new Automaton(new Program(re, isBackward), false);
    }

    Piece build(Re re) {
        return switch (re) {
            case Re.One _, Re.Place _, Re.Look _ -> PLAIN;
            case Re _ when !re.hasParts() -> PLAIN;
            case Re.Group(int number, var part) -> {
                var piece = build(part);
                var groups = new CheckedList<>(piece.groups());
                groups.add(number);
                yield new Piece.Group(number, piece, groups);
            }
            case Re.BackReference reference -> new Piece.Again(reference.number(), isAnyCase);
            case Re.Choice(var branches) -> {
                var pieces = branches.stream().map(this::build).toList();
                yield new Piece.Choice(
                        pieces,
                        branches.stream().map(branch -> automaton(branch, false)).toList(),
                        groups(pieces));
            }
            case Re.Repeat repeat -> repeat(repeat);
            case Re.Sequence(var parts) -> sequence(parts);
        };
    }

    private static List<Integer> groups(List<Piece> pieces) {
        return pieces.stream().flatMap(piece -> piece.groups().stream()).toList();
    }

    private Piece sequence(List<Re> parts) {
        int end = 0;
        var together = new CheckedList<Re>();
        while (end < parts.size() && !parts.get(end).hasParts()) {
            together.add(parts.get(end));
            if (together.size() > 1 && new Re.Sequence(together).isMixed()) {
                together.removeLast();
                break;
            }
            end++;
        }
        if (end == parts.size()) {
            return PLAIN;
        }
        Re first = end == 0 ? parts.getFirst() : new Re.Sequence(together);
        var rest = parts.subList(Math.max(end, 1), parts.size());
        return rest.isEmpty()
                ? build(first)
                : pair(first, build(first), new Re.Sequence(rest), sequence(rest));
    }

    private static Piece pair(Re left, Piece first, Re right, Piece second) {
        return new Piece.Pair(
                first,
                second,
                automaton(left, false),
                automaton(right, true),
                left.preference() == Preference.SHORTER,
                groups(List.of(first, second)));
    }

    private Piece repeat(Re.Repeat repeat) {
        var part = repeat.part();
        var piece = build(part);
        boolean isCertain = !hasReferences(part);
        if (repeat.min() == 1 && repeat.max() == 1) {
            return piece;
        }
        if (repeat.min() > 0 && isCertain) {
            // Only the last time matters, so all others are one piece.
            int max = repeat.max() == Re.UNLIMITED ? Re.UNLIMITED : repeat.max() - 1;
            var others = new Re.Repeat(part, repeat.min() - 1, max, repeat.preference());
            return pair(others, PLAIN, part, piece);
        }
        return new Piece.Repeat(
                piece,
                repeat.min(),
                repeat.max(),
                automaton(part, false),
                automaton(new Re.Repeat(part, 0, Re.UNLIMITED, Preference.LONGER), true),
                part.preference() == Preference.SHORTER,
                isCertain,
                piece.groups());
    }

    /// Whether matches must be taken apart to know that they are some.
    static boolean hasReferences(Re re) {
        return switch (re) {
            case Re.One _, Re.Place _, Re.Look _ -> false;
            case Re.BackReference _ -> true;
            case Re.Group group -> hasReferences(group.part());
            case Re.Choice(var branches) -> branches.stream().anyMatch(PieceBuilder::hasReferences);
            case Re.Repeat repeat -> hasReferences(repeat.part());
            case Re.Sequence(var parts) -> parts.stream().anyMatch(PieceBuilder::hasReferences);
        };
    }
}
