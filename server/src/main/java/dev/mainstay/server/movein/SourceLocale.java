package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.regex.Pattern;

/// The default collation of the source's database, which a new target database takes over.
///
/// @param name the locale of ICU or of the C library
record SourceLocale(boolean isIcu, String name) {

    /// Finds `de_DE` in names such as `de_DE.ISO-8859-1` and `de_DE@euro`.
    private static final Pattern LANGUAGE_AND_COUNTRY =
            Pattern.compile("([a-z]{2,3}_[A-Z]{2})([.@].*)?");

    static SourceLocale of(SqlConnection source) {
        // Version 17 has renamed the column of ICU's locale.
        var row =
                source.rows(
                                "SELECT datcollate, coalesce(j ->> 'daticulocale', j ->>"
                                        + " 'datlocale', ''), coalesce(j ->> 'datlocprovider', 'c')"
                                        + " FROM pg_database d, to_jsonb(d) j WHERE datname ="
                                        + " current_database()")
                        .getFirst();
        boolean isIcu = row.get(2).equals("i");
        return new SourceLocale(isIcu, row.get(isIcu ? 1 : 0));
    }

    boolean sortsByCodePoints() {
        return !isIcu && name.matches("(?i)C|POSIX|C\\.UTF-?8");
    }

    /// Returns the options of CREATE DATABASE, or the empty text if the target has no such locale.
    String options(SqlConnection target) {
        if (isIcu) {
            return " LOCALE_PROVIDER icu ICU_LOCALE " + literal(name);
        }
        var match = LANGUAGE_AND_COUNTRY.matcher(name);
        var locale = match.matches() ? literal(match.group(1) + ".UTF-8") : "''";
        return target.isTrue("SELECT count(*) > 0 FROM pg_collation WHERE collname = " + locale)
                ? " LOCALE " + locale
                : "";
    }
}
