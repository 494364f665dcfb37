package dev.mainstay.sql.deparse;

import dev.mainstay.sql.seed.Seed;
import java.util.HashSet;
import java.util.Set;

/// Quotes identifiers and string literals.
public final class SqlQuoting {

    /// The keywords that must be quoted as identifiers.
    private static final Set<String> KEYWORDS = new HashSet<>();

    static {
        for (var row : Seed.of("pg_keywords").rows()) {
            if (row.letter("catcode") != 'U') {
                KEYWORDS.add(row.text("word"));
            }
        }
    }

    private SqlQuoting() {}

    /// Returns the identifier, quoted if necessary.
    public static String quote(String name) {
        return isPlain(name) && !KEYWORDS.contains(name)
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    public static String quote(String schema, String name) {
        return quote(schema) + "." + quote(name);
    }

    private static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetter = (c >= 'a' && c <= 'z') || c == '_';
            boolean isDigit = c >= '0' && c <= '9';
            if (!isLetter && !(isDigit && i > 0)) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    /// Returns a string literal in which backslashes are ordinary characters.
    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
