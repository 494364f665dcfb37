package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.Optional;
import java.util.regex.Pattern;

/// The default collation and the LC_CTYPE of the source's database, which a new target database
/// takes over.
///
/// @param name the locale of ICU or of the C library
/// @param ctype the LC_CTYPE that gives the target the same rules for case
record SourceLocale(boolean isIcu, String name, String ctype) {

    /// Finds `de_DE` in names such as `de_DE.ISO-8859-1` and `de_DE@euro`.
    private static final Pattern LANGUAGE_AND_COUNTRY =
            Pattern.compile("([a-z]{2,3}_[A-Z]{2})([.@].*)?");

    private static final String UNICODE = "C.UTF-8";

    static SourceLocale of(SqlConnection source) {
        // Version 17 has renamed the column of ICU's locale.
        var row =
                source.rows(
                                "SELECT datcollate, coalesce(j ->> 'daticulocale', j ->>"
                                    + " 'datlocale', ''), coalesce(j ->> 'datlocprovider', 'c'),"
                                    + " datctype FROM pg_database d, to_jsonb(d) j WHERE datname ="
                                    + " current_database()")
                        .getFirst();
        boolean isIcu = row.get(2).equals("i");
        if (row.get(2).equals("b")) {
            // The provider `builtin` sorts by code points, and converts case by its own locale.
            return new SourceLocale(false, UNICODE, row.get(1));
        }
        return new SourceLocale(isIcu, row.get(isIcu ? 1 : 0), row.get(3));
    }

    boolean sortsByCodePoints() {
        return !isIcu && name.matches("(?i)C|POSIX|C\\.UTF-?8");
    }

    /// Returns what is the same for two locales that sort alike.
    private String order() {
        var match = LANGUAGE_AND_COUNTRY.matcher(name);
        if (isIcu) {
            return "ICU " + name.replace('_', '-');
        }
        return sortsByCodePoints() ? "C" : match.matches() ? match.group(1) : name;
    }

    /// Returns whether the LC_CTYPE knows only the letters of ASCII.
    boolean isAscii() {
        return ctype.equals("C") || ctype.equals("POSIX");
    }

    private boolean hasFullCase() {
        return ctype.equals("PG_UNICODE_FAST");
    }

    /// Returns the options of CREATE DATABASE. C.UTF-8 stands for a locale that the target lacks.
    String options(SqlConnection target) {
        if (hasFullCase()) {
            return " LOCALE_PROVIDER builtin BUILTIN_LOCALE " + literal(ctype);
        }
        var order =
                isIcu
                        ? " LOCALE_PROVIDER icu ICU_LOCALE " + literal(name)
                        : " LC_COLLATE " + literal(find(name, target).orElse(UNICODE));
        return order
                + " LC_CTYPE "
                + literal(isAscii() ? ctype : find(ctype, target).orElse(UNICODE));
    }

    private static Optional<String> find(String locale, SqlConnection target) {
        var match = LANGUAGE_AND_COUNTRY.matcher(locale);
        var name = match.matches() ? match.group(1) + ".UTF-8" : "";
        return target.isTrue(
                        "SELECT count(*) > 0 FROM pg_collation WHERE collname = " + literal(name))
                ? Optional.of(name)
                : Optional.empty();
    }

    /// Refuses a target database that sorts or converts case otherwise than the source. Its
    /// generated columns would get other values, and its unique indexes other keys.
    void checkTarget(SqlConnection source, SqlConnection target, Findings findings) {
        var own = of(target);
        if (!own.order().equals(order())) {
            findings.difference(
                    "collation " + name,
                    "the target's database sorts by %s, because it exists already or lacks this locale"
                            .formatted(own.name));
        }
        var dottedI = "SELECT upper('i')";
        String cause;
        if (target.isTrue("SELECT upper(chr(233) COLLATE \"C\") <> chr(233)")) {
            cause = "dates from an earlier release, and ignores LC_CTYPE";
        } else if (own.isAscii() != isAscii()
                || own.hasFullCase() != hasFullCase()
                || (isAscii() && own.isIcu != isIcu)
                || !source.value(dottedI).equals(target.value(dottedI))) {
            cause =
                    "converts case by %s, and the source by %s"
                            .formatted(own.caseRules(), caseRules());
        } else {
            return;
        }
        findings.error(
                target.address().toString(),
                cause + ": name a new database with --to, which the move creates");
    }

    private String caseRules() {
        return (isIcu ? "ICU's locale " + name + " and " : "") + "LC_CTYPE " + ctype;
    }
}
