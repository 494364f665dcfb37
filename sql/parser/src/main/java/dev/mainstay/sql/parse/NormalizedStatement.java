package dev.mainstay.sql.parse;

import java.util.Set;

/// A statement with its constants replaced by parameters, as in `pg_stat_statements`.
///
/// @param id a hash that ignores constants, white space, comments and letter case
/// @param innerId the id of the statement within an EXPLAIN or a PREPARE; else `id`
/// @param text the statement with `$n` in place of each constant
public record NormalizedStatement(long id, long innerId, String text) {

    /// Only this many characters of a statement count.
    public static final int LENGTH_MAX = 200_000;

    private static final Set<Token> EXPLAIN_WORDS =
            Set.of(Token.ANALYZE, Token.ANALYSE, Token.VERBOSE);

    /// The constants of the FNV-1a hash.
    private static final long BASIS = 0xcbf29ce484222325L;

    private static final long PRIME = 0x100000001b3L;

    /// Normalizes the statement between `from` and `to`.
    public static NormalizedStatement of(String whole, int from, int to) {
        var sql = whole.substring(from, from + Math.min(to - from, LENGTH_MAX));
        var tokens = Lexer.split(sql);
        var text = new StringBuilder(sql.length());

        long number = lastParameter(tokens, sql);
        for (int i = 0; tokens.kind(i) != Token.EOF; i++) {
            if (i > 0) {
                text.append(sql, tokens.end(i - 1), tokens.start(i));
            }
            if (isConstant(tokens.kind(i))) {
                text.append('$').append(++number);
            } else {
                text.append(sql, tokens.start(i), tokens.end(i));
            }
        }
        long id = hash(tokens, 0);
        int inner = innerStart(tokens);
        if (to - from > LENGTH_MAX) {
            text.append(" ...");
        }
        return new NormalizedStatement(id, inner == 0 ? id : hash(tokens, inner), text.toString());
    }

    private static long hash(Tokens tokens, int from) {
        long id = BASIS;
        for (int i = from; tokens.kind(i) != Token.EOF; i++) {
            if (!isConstant(tokens.kind(i))) {
                id = (id ^ tokens.kind(i).name().hashCode()) * PRIME;
                id = (id ^ tokens.value(i).hashCode()) * PRIME;
            }
            id = Long.rotateLeft(id, 23) * PRIME;
        }
        return id;
    }

    /// Returns the first token of the statement within an EXPLAIN or a PREPARE; else 0.
    private static int innerStart(Tokens tokens) {
        if (tokens.kind(0) == Token.PREPARE) {
            return after(tokens, Token.AS);
        }
        if (tokens.kind(0) != Token.EXPLAIN) {
            return 0;
        }
        if (tokens.kind(1) == Token.LPAREN
                && tokens.kind(2) != Token.LPAREN
                && !SelectParser.isStart(tokens.kind(2))) {
            return after(tokens, Token.RPAREN);
        }
        int at = 1;
        while (EXPLAIN_WORDS.contains(tokens.kind(at))) {
            at++;
        }
        return at;
    }

    private static int after(Tokens tokens, Token kind) {
        for (int i = 0; tokens.kind(i) != Token.EOF; i++) {
            if (tokens.kind(i) == kind) {
                return i + 1;
            }
        }
        return 0;
    }

    private static boolean isConstant(Token kind) {
        return switch (kind) {
            case ICONST, FCONST, SCONST, BCONST, XCONST -> true;
            default -> false;
        };
    }

    private static long lastParameter(Tokens tokens, String sql) {
        long last = 0;
        for (int i = 0; tokens.kind(i) != Token.EOF; i++) {
            int digits = tokens.end(i) - tokens.start(i) - 1;
            if (tokens.kind(i) == Token.PARAM && digits < 10) {
                last = Math.max(last, Long.parseLong(sql, tokens.start(i) + 1, tokens.end(i), 10));
            }
        }
        return last;
    }
}
