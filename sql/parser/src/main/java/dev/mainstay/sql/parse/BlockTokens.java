package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.BlockStep.Into;
import dev.mainstay.sql.error.SqlException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reads PL/pgSQL from [Tokens]: matches its keywords, which SQL does not have, and cuts out the
/// embedded SQL as text.
final class BlockTokens {

    final Tokens t;
    private final String text;

    /// The start and the number of the line that [#line] found last.
    private int lineStart;

    private int line = 1;

    BlockTokens(Tokens t, String text) {
        this.t = t;
        this.text = text;
    }

    /// Returns the line of the current token.
    int line() {
        int location = t.location();
        if (location < lineStart) {
            lineStart = 0;
            line = 1;
        }
        for (int end = text.indexOf('\n', lineStart);
                end >= 0 && end < location;
                end = text.indexOf('\n', lineStart)) {
            lineStart = end + 1;
            line++;
        }
        return line;
    }

    boolean isWord(String word) {
        return !t.is(SCONST)
                && !t.is(EOF)
                && text.charAt(t.location()) != '"'
                && word.equalsIgnoreCase(t.value());
    }

    boolean acceptWord(String word) {
        boolean is = isWord(word);
        if (is) {
            t.skip();
        }
        return is;
    }

    void expectWord(String word) {
        if (!acceptWord(word)) {
            throw t.syntaxError();
        }
    }

    boolean isSign(String sign) {
        return t.is(OP) && t.value().equals(sign);
    }

    /// Consumes an identifier or any keyword.
    String name() {
        boolean isName =
                !t.is(EOF)
                        && !t.is(SCONST)
                        && (text.charAt(t.location()) == '"'
                                || Character.isUnicodeIdentifierStart(text.charAt(t.location()))
                                || text.charAt(t.location()) == '_');
        if (!isName) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Consumes and returns the text up to a semicolon or one of these tokens, outside all
    /// parentheses.
    String until(Token... ends) {
        return until(() -> {
            for (var end : ends) {
                if (t.is(end)) {
                    return true;
                }
            }
            return false;
        });
    }

    String untilWord(String... words) {
        return until(() -> {
            for (var word : words) {
                if (isWord(word)) {
                    return true;
                }
            }
            return false;
        });
    }

    String until(BooleanSupplier isEnd) {
        int from = t.location();
        skip(isEnd);
        if (t.location() == from) {
            throw t.syntaxError();
        }
        return text.substring(from, t.lastEnd());
    }

    private void skip(BooleanSupplier isEnd) {
        int depth = 0;
        while (!t.is(EOF) && (depth > 0 || !(t.is(SEMICOLON) || isEnd.getAsBoolean()))) {
            depth += step();
            t.skip();
        }
    }

    /// Returns how the current token changes the nesting depth.
    private int step() {
        return switch (t.peek()) {
            case LPAREN, LBRACKET, CASE -> 1;
            case RPAREN, RBRACKET, END -> -1;
            default -> 0;
        };
    }

    /// Returns true if `wanted` occurs before `word`, outside parentheses.
    boolean comesBefore(Token wanted, String word) {
        int begin = t.index();
        skip(() -> t.is(wanted) || isWord(word));
        boolean isThere = t.is(wanted);
        t.rewind(begin);
        return isThere;
    }

    /// An embedded SQL statement. Its INTO clause is replaced by blanks, so that positions stay
    /// valid.
    record Statement(String text, @Nullable Into into) {}

    Statement statement() {
        int from = t.location();
        var found = new StringBuilder();
        int copied = from;
        Into into = null;
        int depth = 0;
        Token before = null;
        while (!t.is(EOF) && (depth > 0 || !t.is(SEMICOLON))) {
            boolean isInto =
                    t.is(INTO) && depth == 0 && before != null && before != INSERT && !isMerge();
            if (isInto) {
                if (into != null) {
                    throw t.error("INTO specified more than once");
                }
                int start = t.location();
                found.append(text, copied, start);
                into = into();
                copied = t.is(EOF) ? text.length() : t.location();
                found.append(" ".repeat(copied - start));
                before = INTO;
                continue;
            }
            depth += step();
            before = t.peek();
            t.skip();
        }
        if (copied < t.lastEnd()) {
            found.append(text, copied, t.lastEnd());
        }
        return new Statement(found.toString().stripTrailing(), into);
    }

    private boolean isMerge() {
        int at = t.index();
        return at > 0 && t.kind(at - 1) == MERGE;
    }

    /// Parses an INTO clause.
    Into into() {
        t.expect(INTO);
        boolean isStrict = acceptWord("strict");
        return new Into(targets(), isStrict);
    }

    List<String> targets() {
        return t.list(() -> target());
    }

    /// Consumes an assignment target, such as `a`, `a.b` or `a[1].c`.
    String target() {
        int from = t.location();
        if (t.is(PARAM)) {
            t.skip();
        } else {
            name();
        }
        while (t.is(DOT) || t.is(LBRACKET)) {
            if (t.accept(DOT)) {
                name();
            } else {
                t.skip();
                skip(() -> t.is(RBRACKET));
                t.expect(RBRACKET);
            }
        }
        return text.substring(from, t.lastEnd());
    }

    /// Returns true if an assignment begins at the current token.
    boolean isAssignment() {
        var next = t.peek(1);
        if (next == COLON_EQUALS || next == EQUALS) {
            return true;
        }
        if (next != DOT && next != LBRACKET) {
            return false;
        }
        int begin = t.index();
        try {
            target();
            return t.is(COLON_EQUALS) || t.is(EQUALS);
        } catch (SqlException _) {
            return false;
        } finally {
            t.rewind(begin);
        }
    }
}
