package dev.mainstay.sql.function;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Splits a qualified name into its identifiers, for `parse_ident`.
final class IdentifierSplitter {

    private final String name;
    private final boolean isStrict;
    private int at;

    /// @param isStrict whether text after the name is an error
    IdentifierSplitter(String name, boolean isStrict) {
        this.name = name;
        this.isStrict = isStrict;
    }

    PgArray read() {
        var parts = new CheckedList<@Nullable Object>();
        boolean isAfterDot = false;
        at = Ascii.skipSpace(name, 0);
        while (true) {
            parts.add(name.startsWith("\"", at) ? quoted() : plain(isAfterDot));
            at = Ascii.skipSpace(name, at);
            if (!name.startsWith(".", at)) {
                break;
            }
            at = Ascii.skipSpace(name, at + 1);
            isAfterDot = true;
        }
        if (isStrict && at < name.length()) {
            throw invalid(null);
        }
        return PgArray.of(Types.get(Oids.TEXT), parts.toArray());
    }

    private String quoted() {
        var part = new StringBuilder();
        while (true) {
            int end = name.indexOf('"', at + 1);
            if (end < 0) {
                throw invalid("String has unclosed double quotes.");
            }
            part.append(name, at + 1, end);
            at = end;
            if (!name.startsWith("\"\"", at)) {
                break;
            }
            part.append('"');
            at++;
        }
        at++;
        if (part.isEmpty()) {
            throw invalid("Quoted identifier must not be empty.");
        }
        return part.toString();
    }

    private String plain(boolean isAfterDot) {
        int start = at;
        while (at < name.length() && isPart(name.charAt(at), at == start)) {
            at++;
        }
        if (at > start) {
            return Ascii.lower(name.substring(start, at));
        }
        if (name.startsWith(".", at)) {
            throw invalid("No valid identifier before \".\".");
        }
        throw invalid(isAfterDot ? "No valid identifier after \".\"." : null);
    }

    private static boolean isPart(char c, boolean isFirst) {
        return c == '_'
                || c >= 0x80
                || Character.isLetter(c)
                || (!isFirst && (c == '$' || Ascii.isDigit(c)));
    }

    private SqlException invalid(@Nullable String detail) {
        var error =
                SqlErrors.invalidParameter("string is not a valid identifier: \"" + name + "\"");
        return detail == null ? error : error.withDetail(detail);
    }
}
