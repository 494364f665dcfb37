package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Collator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Maps the locale names of the C library, such as `en_US.UTF-8`, to ICU's collators.
public final class LibcLocales {

    private static final Pattern CODE_POINTS = Pattern.compile("C|POSIX|C\\.(?i:utf-?8)");
    private static final Pattern NAME = Pattern.compile("([a-z]{2,3})_([A-Z]{2})(\\.(?i:utf-?8))?");

    /// Like glibc, these options ignore blanks and punctuation unless nothing else differs.
    private static final String OPTIONS = "-u-ka-shifted";

    private static final Map<String, Collator> COLLATORS = new ConcurrentHashMap<>();

    private LibcLocales() {}

    public static boolean exists(String name) {
        var match = NAME.matcher(name);
        return CODE_POINTS.matcher(name).matches()
                || (match.matches() && PredefinedCollations.hasLocale(match.replaceFirst("$1-$2")));
    }

    /// Returns whether a locale knows only the letters of ASCII.
    public static boolean isAscii(String name) {
        return name.equals("C") || name.equals("POSIX");
    }

    /// Returns the rules for case and character classes of a locale that [#exists], or of a
    /// database's [PgDatabase#ctype].
    public static Collator ctype(String name) {
        if (name.equals(BuiltinLocales.UNICODE_FAST)) {
            return Collator.FULL_CASE;
        }
        return isAscii(name) ? Collator.ASCII : collator(name);
    }

    /// Returns the collator of a locale that [#exists].
    public static Collator collator(String name) {
        var known = COLLATORS.get(name);
        return known != null ? known : COLLATORS.computeIfAbsent(name, LibcLocales::open);
    }

    private static Collator open(String name) {
        return CODE_POINTS.matcher(name).matches()
                ? Collator.C
                : Collator.of(
                        Collator.Kind.LIBC,
                        NAME.matcher(name).replaceFirst("$1-$2") + OPTIONS,
                        true);
    }
}
