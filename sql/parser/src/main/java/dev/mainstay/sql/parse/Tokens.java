package dev.mainstay.sql.parse;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.Nesting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tokens of a text, and the parser's position in them.
///
/// The list is padded with EOF tokens, so that lookahead needs no bounds check.
final class Tokens {

    private static final int EOF_PADDING = 4;

    /// Limits the initial capacity, because a long statement is often one large literal.
    private static final int FIRST_MAX = 10_000;

    /// Roughly the memory that one token costs in all trees, until its statement runs.
    private static final int TREE_BYTES = 120;

    private final String text;
    private Token[] kinds;
    private int[] starts;
    private int[] ends;
    private String[] values;
    private int size;
    private int at;
    private int depth;
    private boolean isLimited = true;
    private int targetDepth;
    private @Nullable SqlException failure;

    /// The notices about truncated identifiers.
    final List<Notice> notices = new ArrayList<>(0);

    Tokens(String text) {
        this.text = text;
        var capacity = Math.min(text.length() / 5, FIRST_MAX) + 8 + EOF_PADDING;
        kinds = new Token[capacity];
        starts = new int[capacity];
        ends = new int[capacity];
        values = new String[capacity];
    }

    void add(Token kind, int start, int end, String value) {
        Interrupts.check();
        if (size + EOF_PADDING >= kinds.length) {
            var capacity = kinds.length * 2;
            NodeHeap.OF_PROCESS.need((long) size * TREE_BYTES);
            kinds = Arrays.copyOf(kinds, capacity);
            starts = Arrays.copyOf(starts, capacity);
            ends = Arrays.copyOf(ends, capacity);
            values = Arrays.copyOf(values, capacity);
        }
        kinds[size] = kind;
        starts[size] = start;
        ends[size] = end;
        values[size++] = value;
        if (kind == Token.EOF) {
            Arrays.fill(kinds, size, size + EOF_PADDING, Token.EOF);
            Arrays.fill(starts, size, size + EOF_PADDING, start);
            Arrays.fill(ends, size, size + EOF_PADDING, end);
            Arrays.fill(values, size, size + EOF_PADDING, "");
        }
    }

    /// Ends the token list with a lexical error.
    void fail(SqlException e, int end) {
        failure = e;
        add(Token.EOF, end, end, "");
    }

    int size() {
        return size;
    }

    int start(int index) {
        return starts[index];
    }

    int end(int index) {
        return ends[index];
    }

    /// Returns the white space and comments between the previous token and the current one.
    String gapBefore() {
        return text.substring(ends[at - 1], starts[at]);
    }

    /// Returns the current token.
    Token peek() {
        return kinds[at];
    }

    /// Returns the token `ahead` positions after the current one; `ahead` is at most 3.
    Token peek(int ahead) {
        return kinds[at + ahead];
    }

    /// Returns the token at an index, or EOF beyond the end.
    Token kind(int index) {
        return kinds[Math.min(index, size - 1)];
    }

    int index() {
        return at;
    }

    /// Goes back to a position that [#index] returned.
    void rewind(int index) {
        at = index;
    }

    boolean is(Token kind) {
        return kinds[at] == kind;
    }

    boolean is(Token kind, Token next) {
        return kinds[at] == kind && kinds[at + 1] == next;
    }

    /// Returns the offset at which the current token begins.
    int location() {
        return starts[at];
    }

    /// Returns the offset at which the previous token ends.
    int lastEnd() {
        return at == 0 ? 0 : ends[at - 1];
    }

    /// Returns the current token's value: a case-folded name, a string's content or a number's
    /// digits.
    String value() {
        return values[at];
    }

    /// Returns the value of the token `ahead` positions after the current one.
    String value(int ahead) {
        return values[at + ahead];
    }

    /// Consumes the current token, and returns its value.
    String take() {
        return values[at++];
    }

    void skip() {
        at++;
    }

    void skip(int tokens) {
        at += tokens;
    }

    boolean accept(Token kind) {
        if (kinds[at] == kind) {
            at++;
            return true;
        }
        return false;
    }

    boolean accept(Token kind, Token next) {
        if (kinds[at] == kind && kinds[at + 1] == next) {
            at += 2;
            return true;
        }
        return false;
    }

    /// Consumes a token of this kind and returns its value, or throws a syntax error.
    String expect(Token kind) {
        if (kinds[at] != kind) {
            throw syntaxError();
        }
        return values[at++];
    }

    void expect(Token kind, Token next) {
        expect(kind);
        expect(next);
    }

    /// Parses one or more comma-separated items. The recursive rules of expressions and queries
    /// have loops of their own, which need less stack.
    <T> List<T> list(Supplier<T> item) {
        var items = new ArrayList<T>();
        do {
            items.add(item.get());
        } while (accept(Token.COMMA));
        return items;
    }

    /// Parses a [#list] in parentheses.
    <T> List<T> inParentheses(Supplier<T> item) {
        expect(Token.LPAREN);
        var items = list(item);
        expect(Token.RPAREN);
        return items;
    }

    /// Throws the lexical error that ended the token list, if any.
    void expectEnd() {
        if (failure != null) {
            throw failure;
        }
    }

    /// Marks the start of a select list item. Returns the value to pass to [#endTarget].
    int beginTarget() {
        var outer = targetDepth;
        targetDepth = depth + 1;
        return outer;
    }

    void endTarget(int outer) {
        targetDepth = outer;
    }

    /// Returns true at the top level of a select list item's expression.
    boolean isInTarget() {
        return depth == targetDepth;
    }

    /// Returns a syntax error at the current token.
    SqlException syntaxError() {
        return error("syntax error");
    }

    /// Returns a syntax error with this message at the current token.
    SqlException error(String message) {
        if (failure != null && at >= size - 1) {
            return failure;
        }
        var location = starts[at];
        var place =
                kinds[at] == Token.EOF
                        ? " at end of input"
                        : " at or near \"" + text.substring(location, ends[at]) + "\"";
        return SqlErrors.syntax(message + place).at(location + 1);
    }

    /// Returns a syntax error at `location`, or without a position if that is -1.
    static SqlException error(String message, int location) {
        return SqlErrors.syntax(message).at(location + 1);
    }

    static SqlException unsupported(String message, int location) {
        return SqlErrors.notSupported(message).at(location + 1);
    }

    /// Enters a recursive rule, and checks the depth limit. [#leave] ends the rule.
    void enter() {
        Interrupts.check();
        depth++;
        if (isLimited) {
            Nesting.SYNTAX.check(depth);
        }
    }

    /// Lifts the depth limit, for SQL that the catalog stores.
    Tokens unlimited() {
        isLimited = false;
        return this;
    }

    void leave() {
        depth--;
    }
}
