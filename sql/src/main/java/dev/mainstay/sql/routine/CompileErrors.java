package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;

/// Says where an error in new code is. Whoever finds one names the piece of code in which its place
/// counts, if any; the client wants the place in the whole, or at least the line.
final class CompileErrors {

    private static final String SELECT = "SELECT ";

    private CompileErrors() {}

    /// @param line in which the step begins that is wrong; 0 if it is not known
    static SqlException placed(SqlException error, String source, String name, int line) {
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

    /// Where a piece of the source begins; its place before it if PERFORM has put a word in front.
    private static int find(String source, String piece, int line) {
        int from = 0;
        for (int i = 1; i < line; i++) {
            from = source.indexOf('\n', from) + 1;
        }
        int at = indexOf(source, piece, from);
        if (at < 0 && piece.startsWith(SELECT)) {
            at = indexOf(source, piece.substring(SELECT.length()), from) - SELECT.length();
        }
        // Blanks stand where INTO was.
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
