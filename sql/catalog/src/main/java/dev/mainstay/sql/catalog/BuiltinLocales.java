package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Collator;

/// The locales of PostgreSQL's provider `builtin`. All sort by code points, and they differ in how
/// they convert case.
public final class BuiltinLocales {

    public static final String UNICODE_FAST = "PG_UNICODE_FAST";
    public static final String UTF8 = "C.UTF-8";

    /// The version of an order that never changes.
    static final String VERSION = "1";

    private BuiltinLocales() {}

    /// Returns the name that the catalogs show for a locale. Throws 42809 for an unknown locale.
    public static String canonical(String locale) {
        return switch (locale) {
            case "C", UNICODE_FAST -> locale;
            case UTF8, "C.UTF8" -> UTF8;
            default ->
                    throw SqlErrors.wrongObjectType(
                            "invalid locale name \"" + locale + "\" for builtin provider");
        };
    }

    /// Returns the rules for case of a [#canonical] locale.
    static Collator ctype(String locale) {
        return switch (locale) {
            case UNICODE_FAST -> Collator.FULL_CASE;
            case UTF8 -> Collator.SIMPLE_CASE;
            default -> Collator.ASCII;
        };
    }
}
