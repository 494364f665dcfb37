package dev.mainstay.sql.function.regex;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Ascii;
import org.jspecify.annotations.Nullable;

/// The `~` operators, SIMILAR TO, and the `regexp_*` functions that return one value. The functions
/// that return substrings are in [MatchFunctions].
public final class RegexFunctions {

    private static final RegexOptions ANY_CASE = RegexOptions.DEFAULT.with('i');

    private RegexFunctions() {}

    public static void register(Builtins builtins) {
        for (var type : new String[] {"text", "name"}) {
            builtins.two(
                            type + "regexeq",
                            (call, a, b) -> matches(call, a, b, RegexOptions.DEFAULT))
                    .two(
                            type + "regexne",
                            (call, a, b) -> !matches(call, a, b, RegexOptions.DEFAULT))
                    .two(type + "icregexeq", (call, a, b) -> matches(call, a, b, ANY_CASE))
                    .two(type + "icregexne", (call, a, b) -> !matches(call, a, b, ANY_CASE));
        }
        builtins.one("similar_to_escape_1", (_, a) -> SimilarTo.translate(text(a), null))
                .two("similar_to_escape_2", (_, a, b) -> SimilarTo.translate(text(a), text(b)))
                .two(
                        "similar_escape",
                        (_, a, b) -> a == null ? null : SimilarTo.translate(text(a), (String) b))
                .two(
                        "textregexsubstr",
                        (call, a, b) ->
                                substring(text(a), Regex.of(call, text(b), RegexOptions.DEFAULT)))
                .many(
                        "#2074",
                        (call, a) -> substring(text(a[0]), similar(call, text(a[1]), text(a[2]))));
        registerReplace(builtins);
        registerCounts(builtins);
        MatchFunctions.register(builtins);
    }

    private static boolean matches(
            CallSite call, @Nullable Object text, @Nullable Object pattern, RegexOptions how) {
        return Regex.of(call, text(pattern), how).matches(text(text));
    }

    /// Compiles the pattern of `substring(… SIMILAR …)`, which in PostgreSQL always has the default
    /// collation.
    private static Regex similar(CallSite call, String pattern, String escape) {

        return Regex.of(
                SimilarTo.translate(pattern, escape),
                RegexOptions.DEFAULT.withAscii(call.isDefaultAscii()));
    }

    /// Returns the text of the first group, or the whole match if the pattern has no groups.
    private static @Nullable String substring(String source, Regex regex) {
        var matches = regex.in(new CodePoints(source));
        return matches.find(0)
                ? matches.group(matches.offsets(), Math.min(regex.groupCount(), 1))
                : null;
    }

    private static void registerReplace(Builtins builtins) {
        builtins.many(
                        "textregexreplace_noopt",
                        (call, a) -> replace(call, a, RegexOptions.DEFAULT, 1, 1))
                .many(
                        "textregexreplace",
                        (call, a) -> {
                            var options = replaceOptions(text(a[3]));
                            return replace(call, a, options, 1, options.isGlobal() ? 0 : 1);
                        })
                .many(
                        "textregexreplace_extended",
                        (call, a) ->
                                replace(
                                        call,
                                        a,
                                        RegexOptions.of(text(a[5])),
                                        int4(a[3]),
                                        int4(a[4])))
                .many(
                        "textregexreplace_extended_no_flags",
                        (call, a) -> replace(call, a, RegexOptions.DEFAULT, int4(a[3]), int4(a[4])))
                .many(
                        "textregexreplace_extended_no_n",
                        (call, a) -> replace(call, a, RegexOptions.DEFAULT, int4(a[3]), 1));
    }

    private static RegexOptions replaceOptions(String flags) {
        if (!flags.isEmpty() && Ascii.isDigit(flags.charAt(0))) {
            throw RegexOptions.invalid(flags.substring(0, 1))
                    .withHint(
                            "If you meant to use regexp_replace() with a start parameter, cast the"
                                    + " fourth argument to integer explicitly.");
        }
        return RegexOptions.of(flags);
    }

    private static String replace(
            CallSite call,
            @Nullable Object[] arguments,
            RegexOptions options,
            int start,
            int which) {
        checkStart(start);
        check(which, 0, "n");
        var regex = Regex.of(call, text(arguments[1]), options);
        return RegexReplacement.replace(
                text(arguments[0]), regex, text(arguments[2]), start - 1, which);
    }

    static void checkStart(int start) {
        check(start, 1, "start");
    }

    static void check(int value, int least, String name) {
        if (value < least) {
            throw SqlErrors.invalidParameter(
                    "invalid value for parameter \"%s\": %d".formatted(name, value));
        }
    }

    static RegexOptions optionsWithoutGlobal(String flags, String function) {
        var options = RegexOptions.of(flags);
        if (options.isGlobal()) {
            throw SqlErrors.invalidParameter(
                    function + "() does not support the \"global\" option");
        }
        return options;
    }

    private static void registerCounts(Builtins builtins) {
        builtins.two(
                        "regexp_like_no_flags",
                        (call, a, b) -> matches(call, a, b, RegexOptions.DEFAULT))
                .many(
                        "regexp_like",
                        (call, a) ->
                                matches(
                                        call,
                                        a[0],
                                        a[1],
                                        optionsWithoutGlobal(text(a[2]), "regexp_like")))
                .two("regexp_count_no_start", (call, a, b) -> count(call, text(a), text(b), 1, ""))
                .many(
                        "regexp_count_no_flags",
                        (call, a) -> count(call, text(a[0]), text(a[1]), int4(a[2]), ""))
                .many(
                        "regexp_count",
                        (call, a) -> count(call, text(a[0]), text(a[1]), int4(a[2]), text(a[3])));
    }

    private static int count(
            CallSite call, String source, String pattern, int start, String flags) {
        checkStart(start);
        var options = optionsWithoutGlobal(flags, "regexp_count");
        var text = new CodePoints(source);
        var matches = Regex.of(call, pattern, options).in(text);
        int count = 0;
        for (int from = start - 1; from <= text.length() && matches.find(from); count++) {
            from = matches.end() + (matches.start() == matches.end() ? 1 : 0);
        }
        return count;
    }
}
