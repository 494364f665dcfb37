package dev.mainstay.sql.parse;

/// A statement with its constants replaced by parameters, as in `pg_stat_statements`.
///
/// @param id a hash that ignores constants, white space, comments and letter case
/// @param text the statement with `$n` in place of each constant
public record NormalizedStatement(long id, String text) {

    /// Only this many characters of a statement count.
    private static final int LENGTH_MAX = 4_096;

    /// The constants of the FNV-1a hash.
    private static final long BASIS = 0xcbf29ce484222325L;

    private static final long PRIME = 0x100000001b3L;

    /// Normalizes the statement between `from` and `to`.
    public static NormalizedStatement of(String whole, int from, int to) {
        var sql = whole.substring(from, from + Math.min(to - from, LENGTH_MAX));
        var tokens = Lexer.split(sql);
        var text = new StringBuilder(sql.length());
        long id = BASIS;
        long number = lastParameter(tokens, sql);
        for (int i = 0; tokens.kind(i) != Token.EOF; i++) {
            if (i > 0) {
                text.append(sql, tokens.end(i - 1), tokens.start(i));
            }
            if (isConstant(tokens.kind(i))) {
                text.append('$').append(++number);
            } else {
                text.append(sql, tokens.start(i), tokens.end(i));
                id = (id ^ tokens.kind(i).name().hashCode()) * PRIME;
                id = (id ^ tokens.value(i).hashCode()) * PRIME;
            }
            id = Long.rotateLeft(id, 23) * PRIME;
        }
        // The parameters may be longer than the constants were.
        return new NormalizedStatement(id, text.substring(0, Math.min(text.length(), LENGTH_MAX)));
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
