package dev.mainstay.sql.parse;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of a text, and the place up to which the parser has read them.
///
/// Beyond the last token stand more of its kind, so that a look ahead needs no check.
final class Tokens {

    /// How deep a statement may be nested: so deep that all later passes over the tree, which are
    /// recursive too, fit a thread's stack.
    private static final int DEEPEST = 1500;

    private static final int BEYOND = 4;

    /// Longer statements are often one large value.
    private static final int FIRST_MAX = 10_000;

    /// About what becomes of a token until its statement runs.
    private static final int TREE_BYTES = 120;

    private final String text;
    private Token[] kinds;
    private int[] starts;
    private int[] ends;
    private String[] values;
    private int size;
    private int at;
    private int depth;
    private int targetDepth;
    private @Nullable SqlException failure;

    /// What the writer should know about names that are too long.
    final List<Notice> notices = new ArrayList<>(0);

    Tokens(String text) {
        this.text = text;
        var capacity = Math.min(text.length() / 5, FIRST_MAX) + 8 + BEYOND;
        kinds = new Token[capacity];
        starts = new int[capacity];
        ends = new int[capacity];
        values = new String[capacity];
    }

    void add(Token kind, int start, int end, String value) {
        Interrupts.check();
        if (size + BEYOND >= kinds.length) {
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
            Arrays.fill(kinds, size, size + BEYOND, Token.EOF);
            Arrays.fill(starts, size, size + BEYOND, start);
            Arrays.fill(ends, size, size + BEYOND, end);
            Arrays.fill(values, size, size + BEYOND, "");
        }
    }

    /// Ends the tokens with an error of the lexer.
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

    /// The present token.
    Token peek() {
        return kinds[at];
    }

    /// The token `ahead` places behind the present one; at most three.
    Token peek(int ahead) {
        return kinds[at + ahead];
    }

    /// The token at a place of the whole list.
    Token kind(int index) {
        return kinds[Math.min(index, size - 1)];
    }

    int index() {
        return at;
    }

    /// Goes back to a place that [#index] gave.
    void rewind(int index) {
        at = index;
    }

    boolean is(Token kind) {
        return kinds[at] == kind;
    }

    boolean is(Token kind, Token next) {
        return kinds[at] == kind && kinds[at + 1] == next;
    }

    /// Where the present token begins.
    int location() {
        return starts[at];
    }

    /// Where the token before the present one ends.
    int lastEnd() {
        return at == 0 ? 0 : ends[at - 1];
    }

    /// What the present token says: a folded name, a string's content, a number's digits.
    String value() {
        return values[at];
    }

    /// The same of the token `ahead` places behind the present one.
    String value(int ahead) {
        return values[at + ahead];
    }

    /// Moves on, and answers what the token left behind says.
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

    /// Takes a token of this kind, or fails; answers what it says.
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

    /// Fails if the tokens ended because of an error.
    void expectEnd() {
        if (failure != null) {
            throw failure;
        }
    }

    /// Begins a result column; answers what [#endTarget] wants back.
    int beginTarget() {
        var outer = targetDepth;
        targetDepth = depth + 1;
        return outer;
    }

    void endTarget(int outer) {
        targetDepth = outer;
    }

    /// Whether the present token follows a result column's expression, not one inside of it.
    boolean isInTarget() {
        return depth == targetDepth;
    }

    /// That the present token cannot stand here.
    SqlException syntaxError() {
        return error("syntax error");
    }

    /// An error of the grammar that names the present token.
    SqlException error(String message) {
        if (failure != null && at >= size - 1) {
            return failure;
        }
        var location = starts[at];
        var place =
                kinds[at] == Token.EOF
                        ? " at end of input"
                        : " at or near \"" + text.substring(location, ends[at]) + "\"";
        return new SqlException(SqlState.SYNTAX_ERROR, message + place).at(location + 1);
    }

    /// An error about what stands at `location`, or about no place if that is -1.
    static SqlException error(String message, int location) {
        return new SqlException(SqlState.SYNTAX_ERROR, message).at(location + 1);
    }

    static SqlException unsupported(String message, int location) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, message).at(location + 1);
    }

    /// Begins a rule that may contain itself; [#leave] ends it.
    void enter() {
        Interrupts.check();
        if (++depth > DEEPEST) {
            throw tooDeep();
        }
    }

    void leave() {
        depth--;
    }

    static SqlException tooDeep() {
        return new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
    }
}
