package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;

/// Locates a compile error in a routine's source. The error's position refers to a fragment such as
/// one expression, but the client needs the position in the whole source, or at least the line.
final class CompileErrors {

    private static final String SELECT = "SELECT ";

    private CompileErrors() {}

    /// @param line the line on which the faulty statement begins, or 0 if it is unknown
    static SqlException locate(SqlException error, String source, String name, int line) {
        int position = error.fields().position();
        var piece = error.fields().query();
        if (position > 0 && piece == null) {
            return error.placedAt(position, source);
        }
        int at = piece == null ? -1 : find(source, piece, line);
        if (at >= 0) {
            return error.placedAt(at + position, source);
        }
        return ErrorContext.add(
                error.placedAt(0, null),
                "compilation of PL/pgSQL function \"%s\" near line %d"
                        .formatted(name, Math.max(1, line)));
    }

    /// Returns the offset of a fragment in the source, or a negative number. For PERFORM, the
    /// offset allows for the SELECT that was put in front.
    private static int find(String source, String piece, int line) {
        int from = 0;
        for (int i = 1; i < line; i++) {
            from = source.indexOf('\n', from) + 1;
        }
        int at = indexOf(source, piece, from);
        if (at < 0 && piece.startsWith(SELECT)) {
            at = indexOf(source, piece.substring(SELECT.length()), from) - SELECT.length();
        }
        // The parser has replaced an INTO clause by blanks.
        int gap = piece.indexOf("   ");
        return at < 0 && gap > 0 ? indexOf(source, piece.substring(0, gap), from) : at;
    }

    private static int indexOf(String source, String piece, int from) {
        for (int i = from; i <= source.length() - piece.length(); i++) {
            if (source.regionMatches(true, i, piece, 0, piece.length())) {
                return i;
            }
        }
        return -1;
    }
}
