package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.error.SqlErrors;

/// The flags of `like_regex`, which are XQuery's.
public final class RegexFlags {

    private RegexFlags() {}

    /// Validates the flags, and returns them in canonical order without duplicates.
    static String check(String pattern, String flags) {
        for (int i = 0; i < flags.length(); i++) {
            if ("ismxq".indexOf(flags.charAt(i)) < 0) {
                var flag = Character.toString(flags.codePointAt(i));
                throw SqlErrors.syntax("invalid input syntax for type jsonpath")
                        .withDetail(
                                "Unrecognized flag character \""
                                        + flag
                                        + "\" in LIKE_REGEX predicate.");
            }
        }
        var ordered = new StringBuilder();
        for (char c : "ismxq".toCharArray()) {
            if (flags.indexOf(c) >= 0) {
                ordered.append(c);
            }
        }
        if (flags.indexOf('x') >= 0 && flags.indexOf('q') < 0) {
            throw SqlErrors.notSupported(
                    "XQuery \"x\" flag (expanded regular expressions) is not implemented");
        }
        return ordered.toString();
    }

    /// Translates the flags to those of `regexp_match`.
    public static String toOptions(String flags) {
        var anyCase = flags.indexOf('i') >= 0 ? "i" : "";
        if (flags.indexOf('q') >= 0) {
            return anyCase + "q";
        }
        boolean isDotAll = flags.indexOf('s') >= 0;
        boolean hasLines = flags.indexOf('m') >= 0;
        return anyCase + (isDotAll ? hasLines ? "w" : "s" : hasLines ? "n" : "p");
    }
}
