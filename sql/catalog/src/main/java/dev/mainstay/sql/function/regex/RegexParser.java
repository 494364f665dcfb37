package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.regex.RegexNode.Edge;
import dev.mainstay.sql.function.regex.RegexNode.Preference;
import dev.mainstay.sql.type.Ascii;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a pattern in PostgreSQL's dialects: advanced (the usual one), extended, basic, or plain
/// text.
final class RegexParser {

    private static final int MAX_COUNT = 255;

    /// The limit on nesting, which prevents a stack overflow.
    private static final int MAX_DEPTH = 500;

    private static final RegexNode EMPTY = new RegexNode.Sequence(List.of());

    private String pattern;
    private RegexOptions options;
    private int at;
    private int depth;
    private int lookDepth;

    /// The groups by their numbers, from 1; null while a group is still open.
    private final List<@Nullable RegexNode> groups = new CheckedList<>();

    RegexParser(String pattern, RegexOptions options) {
        this.pattern = pattern;
        this.options = options;
    }

    /// Returns the options, including those embedded in the pattern.
    RegexOptions options() {
        return options;
    }

    int groupCount() {
        return groups.size();
    }

    RegexNode parse() {
        readDirector();
        if (options.dialect() == 'q') {
            return literal();
        }
        if (options.dialect() == 'b') {
            pattern = BasicPattern.toAdvanced(pattern, at, options);
            at = 0;
            options = options.asAdvanced();
        }
        var all = alternatives(true);
        if (at < pattern.length()) {
            throw RegexErrors.parentheses();
        }
        return all;
    }

    /// Reads `***:`, `***=` and `(?flags)` at the start of the pattern.
    private void readDirector() {
        if (pattern.startsWith("***=")) {
            options = options.with('q');
            at = 4;
        } else if (pattern.startsWith("***:")) {
            at = 4;
        } else if (pattern.startsWith("***")) {
            throw RegexErrors.quantifier();
        }
        if (options.dialect() == 'a'
                && pattern.startsWith("(?", at)
                && at + 2 < pattern.length()
                && Character.isLetter(pattern.charAt(at + 2))) {
            for (at += 2; at < pattern.length() && pattern.charAt(at) != ')'; at++) {
                char flag = pattern.charAt(at);
                if ("becimnpqstwx".indexOf(flag) < 0) {
                    throw RegexErrors.option();
                }
                options = options.with(flag);
            }
            if (at == pattern.length()) {
                throw RegexErrors.option();
            }
            at++;
        }
    }

    private RegexNode literal() {
        var parts = new CheckedList<RegexNode>();
        while (at < pattern.length()) {
            parts.add(character(next()));
        }
        return new RegexNode.Sequence(parts);
    }

    private RegexNode character(int c) {
        return new RegexNode.One(
                options.isAnyCase() ? CharSet.ofAnyCase(c, options.isAscii()) : CharSet.of(c));
    }

    private int next() {
        int c = pattern.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }

    private boolean sees(String text) {
        return pattern.startsWith(text, at);
    }

    private boolean skip(String text) {
        boolean isThere = sees(text);
        at += isThere ? text.length() : 0;
        return isThere;
    }

    private RegexNode alternatives(boolean isOutside) {
        if (++depth > MAX_DEPTH) {
            throw RegexErrors.tooComplex();
        }
        var branches = new CheckedList<RegexNode>();
        do {
            branches.add(branch(isOutside));
        } while (skip("|"));
        depth--;
        return branches.size() == 1 ? branches.getFirst() : new RegexNode.Choice(branches);
    }

    private RegexNode branch(boolean isOutside) {
        var parts = new CheckedList<RegexNode>();
        while (true) {
            skipBlanks();
            if (at == pattern.length() || sees("|") || sees(")")) {
                // In an extended expression, an unmatched ) is a literal.
                if (!(isOutside && sees(")") && options.dialect() == 'e')) {
                    return parts.size() == 1 ? parts.getFirst() : new RegexNode.Sequence(parts);
                }
            }
            parts.add(quantified());
        }
    }

    /// Skips white space and `#` comments in an expanded pattern, and `(?#…)` in an advanced
    /// pattern.
    private void skipBlanks() {
        while (at < pattern.length()) {
            if (options.isExpanded() && Ascii.isSpace(pattern.charAt(at))) {
                at++;
            } else if (options.isExpanded() && sees("#")) {
                int end = pattern.indexOf('\n', at);
                at = end < 0 ? pattern.length() : end;
            } else if (options.dialect() == 'a' && sees("(?#")) {
                int end = pattern.indexOf(')', at);
                at = end < 0 ? pattern.length() : end + 1;
            } else {
                return;
            }
        }
    }

    private RegexNode quantified() {
        var part = atom();
        skipBlanks();
        if (!seesQuantifier()) {
            return part;
        }
        if (part instanceof RegexNode.Anchor || part instanceof RegexNode.Lookaround) {
            throw RegexErrors.quantifier();
        }
        var repeat = quantifier(part);
        skipBlanks();
        if (seesQuantifier()) {
            throw RegexErrors.quantifier();
        }
        return repeat;
    }

    private boolean seesQuantifier() {
        return sees("*")
                || sees("+")
                || sees("?")
                || (sees("{")
                        && at + 1 < pattern.length()
                        && Ascii.isDigit(pattern.charAt(at + 1)));
    }

    private RegexNode quantifier(RegexNode part) {
        int min = 0;
        int max = RegexNode.UNLIMITED;
        boolean isFixed = false;
        switch (next()) {
            case '*' -> {}
            case '+' -> min = 1;
            case '?' -> max = 1;
            default -> {
                min = count();
                isFixed = !skip(",");
                max = isFixed ? min : sees("}") ? RegexNode.UNLIMITED : count();
                if (!skip("}")) {
                    throw RegexErrors.braces();
                }
                if (max < min) {
                    throw RegexErrors.repetition();
                }
            }
        }
        boolean isShorter = options.dialect() == 'a' && skip("?");
        if (max == 0) {
            return EMPTY;
        }
        return new RegexNode.Repeat(
                part,
                min,
                max,
                isFixed ? Preference.NONE : isShorter ? Preference.SHORTER : Preference.LONGER);
    }

    private int count() {
        int start = at;
        int value = 0;
        while (at < pattern.length() && Ascii.isDigit(pattern.charAt(at)) && value <= MAX_COUNT) {
            value = value * 10 + pattern.charAt(at++) - '0';
        }
        if (at == start) {
            throw at == pattern.length() ? RegexErrors.braces() : RegexErrors.repetition();
        }
        if (value > MAX_COUNT) {
            throw RegexErrors.repetition();
        }
        return value;
    }

    private RegexNode atom() {
        if (seesQuantifier()) {
            throw RegexErrors.quantifier();
        }
        int c = next();
        return switch (c) {
            case '(' -> parenthesis();
            case '.' -> new RegexNode.One(CharSet.of(x -> !options.isDotLimited() || x != '\n'));
            case '[' -> bracket();
            case '^' -> anchor(options.hasLines() ? Edge.LINE_START : Edge.TEXT_START);
            case '$' -> anchor(options.hasLines() ? Edge.LINE_END : Edge.TEXT_END);
            case '\\' -> escape();
            default -> character(c);
        };
    }

    private RegexNode parenthesis() {
        if (options.dialect() == 'a' && skip("?")) {
            if (skip(":")) {
                // Wrapped in a sequence, so that even an anchor inside may be repeated.
                return new RegexNode.Sequence(List.of(closed(alternatives(false))));
            }
            boolean isBehind = skip("<");
            if (sees("=") || sees("!")) {
                boolean isNegative = next() == '!';
                return new RegexNode.Lookaround(lookaroundBody(), isBehind, isNegative);
            }
            throw RegexErrors.quantifier();
        }
        if (lookDepth > 0) {
            return closed(alternatives(false));
        }
        groups.add(null);
        int number = groups.size();
        var part = closed(alternatives(false));
        groups.set(number - 1, part);
        return new RegexNode.Group(number, part);
    }

    /// Reads the body of a lookahead or lookbehind, in which parentheses do not capture.
    private RegexNode lookaroundBody() {
        lookDepth++;
        var part = closed(alternatives(false));
        lookDepth--;
        return part;
    }

    private RegexNode closed(RegexNode part) {
        if (!skip(")")) {
            throw RegexErrors.parentheses();
        }
        return part;
    }

    private RegexNode anchor(Edge edge) {
        return new RegexNode.Anchor(edge, options.isAscii());
    }

    private RegexNode bracket() {
        if (skip("[:<:]]")) {
            return anchor(Edge.WORD_START);
        }
        if (skip("[:>:]]")) {
            return anchor(Edge.WORD_END);
        }
        var bracket = new BracketParser(pattern, at, options);
        var set = bracket.parse();
        at = bracket.end();
        return new RegexNode.One(set);
    }

    private RegexNode escape() {
        if (at == pattern.length()) {
            throw RegexErrors.escape();
        }
        if (options.dialect() != 'a' || !isEscapeLetter(pattern.charAt(at))) {
            return character(next());
        }
        char c = pattern.charAt(at);
        var set = RegexEscapes.set(c, options.isAscii());
        if (set != null) {
            at++;
            return new RegexNode.One(set);
        }
        var edge = RegexEscapes.edge(c);
        if (edge != null) {
            at++;
            return anchor(edge);
        }
        return c >= '1' && c <= '9' ? backReference() : escapedCharacter();
    }

    private static boolean isEscapeLetter(char c) {
        return c < 0x80 && Character.isLetterOrDigit(c);
    }

    private RegexNode escapedCharacter() {
        var escapes = new RegexEscapes(pattern, at);
        int c = escapes.character();
        at = escapes.end();
        return character(c);
    }

    /// Reads a back reference. Several digits are an octal code instead if the pattern has fewer
    /// groups so far than their value.
    private RegexNode backReference() {
        int end = at;
        int number = 0;
        while (end < pattern.length() && Ascii.isDigit(pattern.charAt(end)) && number < 1_000) {
            number = number * 10 + pattern.charAt(end++) - '0';
        }
        if (end - at > 1 && number > groups.size()) {
            return escapedCharacter();
        }
        at = end;
        var group = number <= groups.size() && lookDepth == 0 ? groups.get(number - 1) : null;
        if (group == null) {
            throw RegexErrors.backReference();
        }
        return new RegexNode.BackReference(number, group);
    }
}
