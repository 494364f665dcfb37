package dev.mainstay.sql.type.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Parses the syntax of tsquery, and the forgiving syntax of `websearch_to_tsquery`. The caller
/// turns each word into a part of the query, so it can stem the word or drop it.
public final class QueryParser {

    private final LexemeScanner in;
    private final Function<TsQuery.Operand, QueryPart> words;

    /// How many parentheses and negations enclose the current operand.
    private int depth;

    private QueryParser(String text, Function<TsQuery.Operand, QueryPart> words) {
        this.in = new LexemeScanner(text, "tsquery");
        this.words = words;
    }

    /// Parses operands with `!`, `<->`, `&`, `|` and parentheses. Returns null for a blank text.
    public static @Nullable QueryPart standard(
            String text, Function<TsQuery.Operand, QueryPart> words) {
        var parser = new QueryParser(text, words);
        if (!parser.in.hasMore()) {
            return null;
        }
        var query = parser.disjunction();
        if (parser.in.hasMore()) {
            throw parser.in.syntaxError();
        }
        return query;
    }

    /// Parses words, quoted phrases, `or` and `-`, and never fails. Returns null for a blank text.
    public static @Nullable QueryPart web(String text, Function<TsQuery.Operand, QueryPart> words) {
        var parser = new QueryParser(text, words);
        if (!parser.in.hasMore()) {
            return null;
        }
        var query = parser.webConjunction();
        while (parser.in.hasMore()) {
            parser.in.next();
            parser.in.next();
            query = query.join(TsQuery.Operator.OR, 0, parser.webConjunction());
        }
        return query;
    }

    private QueryPart disjunction() {
        var query = conjunction();
        while (in.hasMore() && in.accept('|')) {
            query = query.join(TsQuery.Operator.OR, 0, conjunction());
        }
        return query;
    }

    private QueryPart conjunction() {
        var query = phrase();
        while (in.hasMore() && in.accept('&')) {
            query = query.join(TsQuery.Operator.AND, 0, phrase());
        }
        return query;
    }

    private QueryPart phrase() {
        var query = operand();
        while (in.hasMore() && in.accept('<')) {
            query = query.join(TsQuery.Operator.PHRASE, distance(), operand());
        }
        return query;
    }

    private int distance() {
        if (in.peek() != '-' && !Ascii.isDigit(in.peek())) {
            throw in.syntaxError();
        }
        int distance = checkDistance(in.accept('-') ? 1 : in.number(TsQuery.DISTANCE_MAX + 1));
        if (!in.accept('>') || in.peek() == 0) {
            throw in.syntaxError();
        }
        return distance;
    }

    /// Returns the distance of a phrase operator, or throws if it is out of range.
    public static int checkDistance(int distance) {
        if (distance < 0 || distance > TsQuery.DISTANCE_MAX) {
            throw SqlErrors.invalidParameter(
                    "distance in phrase operator must be an integer value between zero and "
                            + TsQuery.DISTANCE_MAX
                            + " inclusive");
        }
        return distance;
    }

    private QueryPart operand() {
        if (!in.hasMore()) {
            throw in.error(SqlState.SYNTAX_ERROR, "no operand in tsquery");
        }
        if (in.accept('!')) {
            Nesting.TS_QUERY.check(++depth);
            var query = operand().negated();
            depth--;
            return query;
        }
        if (in.accept('(')) {
            Nesting.TS_QUERY.check(++depth);
            var query = disjunction();
            depth--;
            if (!in.accept(')')) {
                throw in.syntaxError();
            }
            return query;
        }
        if (in.peek() == ':') {
            throw in.syntaxError();
        }
        return word(in.lexeme(LexemeScanner.OPERATORS));
    }

    /// Reads the weights and the prefix mark that follow a word.
    private QueryPart word(String word) {
        int weights = 0;
        boolean isPrefix = false;
        if (in.accept(':')) {
            while ("*abcdABCD".indexOf(in.peek()) >= 0) {
                int weight = TsVector.WEIGHTS.indexOf(Character.toUpperCase(in.next()));
                isPrefix |= weight < 0;
                weights |= weight < 0 ? 0 : 1 << weight;
            }
        }
        var part = words.apply(new TsQuery.Operand(word, weights, isPrefix));
        if (part.node() instanceof TsQuery.Operand operand
                && operand.utf8().length() > TsVector.LEXEME_BYTES_MAX) {
            throw in.error(SqlState.PROGRAM_LIMIT_EXCEEDED, "word is too long in tsquery");
        }
        return part;
    }

    /// Reads operands up to the end of the text or the next `or`.
    private QueryPart webConjunction() {
        var query = webOperand();
        while (skipOperators() && !isAtOr()) {
            query = query.join(TsQuery.Operator.AND, 0, webOperand());
        }
        return query;
    }

    private QueryPart webOperand() {
        int negations = 0;
        while (skipOperators() && in.accept('-')) {
            negations++;
        }
        var query = QueryPart.STOP_WORD;
        if (in.hasMore()) {
            var text = in.accept('"') ? in.upTo('"') : in.plainWord(LexemeScanner.OPERATORS + '"');
            query = words.apply(new TsQuery.Operand(text, 0, false));
        }
        for (; negations > 0; negations--) {
            Interrupts.check();
            query = query.negated();
        }
        return query;
    }

    /// Skips white space and the operators of tsquery, and returns true unless the text ends.
    private boolean skipOperators() {
        while (in.hasMore() && LexemeScanner.OPERATORS.indexOf(in.peek()) >= 0) {
            in.next();
        }
        return in.hasMore();
    }

    /// Returns true at an `or` that is a word of its own, and is followed by something.
    private boolean isAtOr() {
        if ((in.peek() | 0x20) != 'o' || (in.peek(1) | 0x20) != 'r') {
            return false;
        }
        char after = in.peek(2);
        if (after == '-' || after == '_' || Character.isLetterOrDigit(after)) {
            return false;
        }
        int ahead = 3;
        while (LexemeScanner.isSpace(in.peek(ahead))) {
            ahead++;
        }
        return in.peek(ahead) != 0;
    }
}
