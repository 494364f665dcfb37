package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// A document as the sequence of entries from which [Headline] chooses. Each token is an entry. As
/// in PostgreSQL, a token that matches several operands is repeated for each, and the repetitions
/// count as words.
final class HeadlineText {

    /// A range of entries, with both ends.
    record Range(int first, int last) {}

    private final String text;
    private final List<TextParser.Token> tokens = new CheckedList<>();
    private final BitSet matching = new BitSet();
    private final BitSet repeated = new BitSet();
    private final Occurrences occurrences;
    private int position;

    HeadlineText(Env env, SearchConfiguration configuration, String text, TsQuery query) {
        this.text = text;
        occurrences = new Occurrences(query);
        var operands = query.operands();
        var lexemes = operands.stream().map(TsQuery.Operand::lexeme).toList();
        configuration.parse(
                env,
                text,
                (token, lexeme) -> {
                    tokens.add(token);
                    if (lexeme == null) {
                        return;
                    }
                    position = Math.min(position + 1, TsVector.POSITION_MAX);
                    for (int i = 0; i < operands.size() && !lexeme.isEmpty(); i++) {
                        if (operands.get(i).isPrefix()
                                ? lexeme.startsWith(lexemes.get(i))
                                : lexeme.equals(lexemes.get(i))) {
                            addMatch(token, operands.get(i));
                        }
                    }
                });
    }

    private void addMatch(TextParser.Token token, TsQuery.Operand operand) {
        if (matching.get(size() - 1)) {
            repeated.set(size());
            tokens.add(token);
        }
        matching.set(size() - 1);
        occurrences.add(operand, size() - 1, position);
    }

    int size() {
        return tokens.size();
    }

    /// Returns, for each matching entry, the shortest range that begins with it and satisfies the
    /// query, if one of at most `lengthMax` entries does.
    List<Range> covers(long lengthMax) {
        var covers = new CheckedList<Range>();
        for (int first = matching.nextSetBit(0);
                first >= 0;
                first = matching.nextSetBit(first + 1)) {
            for (int last = first;
                    last >= 0 && last - first < lengthMax;
                    last = matching.nextSetBit(last + 1)) {
                if (occurrences.matches(first, last)) {
                    covers.add(new Range(first, last));
                    break;
                }
            }
        }
        return covers;
    }

    TokenType type(int entry) {
        return tokens.get(entry).type();
    }

    String text(int entry) {
        return text.substring(tokens.get(entry).start(), tokens.get(entry).end());
    }

    boolean isRepeated(int entry) {
        return repeated.get(entry);
    }

    /// Returns true for a token that the query matches, but not for its repetitions.
    boolean isMatch(int entry) {
        return matching.get(entry) && !repeated.get(entry);
    }

    /// Returns true for a token whose parts follow it as tokens of their own.
    boolean isCompound(int entry) {
        return switch (type(entry)) {
            case URL, NUMHWORD, ASCIIHWORD, HWORD -> true;
            default -> false;
        };
    }

    /// Returns 1 for an entry that counts as a word, else 0.
    int words(int entry) {
        return type(entry) == TokenType.BLANK || type(entry) == TokenType.TAG || isCompound(entry)
                ? 0
                : 1;
    }

    int words(int first, int last) {
        return IntStream.rangeClosed(first, last).map(this::words).sum();
    }

    int matches(int first, int last) {
        return (int) IntStream.rangeClosed(first, last).filter(this::isMatch).count();
    }

    /// Returns true if a headline may begin or end with an entry.
    boolean isGoodEnd(int entry, int shortWord) {
        return isMatch(entry)
                || switch (type(entry)) {
                    case SFLOAT, VERSION, FLOAT, INT, UINT, PROTOCOL, ENTITY -> false;
                    default -> words(entry) > 0 && Texts.byteLength(text(entry)) > shortWord;
                };
    }
}
