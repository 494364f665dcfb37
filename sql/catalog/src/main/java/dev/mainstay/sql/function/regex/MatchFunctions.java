package dev.mainstay.sql.function.regex;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `regexp_match` and the other functions that return matched substrings or their positions.
final class MatchFunctions {

    /// The minimum memory, in bytes, of a string in a list, and of an array with one string.
    private static final int ELEMENT = 56;

    private static final int MATCH = 160;

    private MatchFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("regexp_match_no_flags", (call, a, b) -> match(call, text(a), text(b), ""))
                .many("regexp_match", (call, a) -> match(call, text(a[0]), text(a[1]), text(a[2])))
                .rows(
                        "regexp_matches_no_flags",
                        (call, a) -> all(call, text(a[0]), text(a[1]), "").iterator())
                .rows(
                        "regexp_matches",
                        (call, a) -> all(call, text(a[0]), text(a[1]), text(a[2])).iterator());
        registerSplits(builtins);
        registerPlaces(builtins);
    }

    private static PgArray array(List<@Nullable Object> texts) {
        return PgArray.of(Types.get(Oids.TEXT), texts.toArray());
    }

    private static @Nullable PgArray match(
            CallSite call, String source, String pattern, String flags) {
        try {
            RegexFunctions.optionsWithoutGlobal(flags, "regexp_match");
        } catch (SqlException e) {
            throw RegexOptions.of(flags).isGlobal()
                    ? e.withHint("Use the regexp_matches function instead.")
                    : e;
        }
        var found = all(call, source, pattern, flags);
        return found.isEmpty() ? null : (PgArray) found.getFirst();
    }

    /// Returns the groups of the first match, or of every match with the flag `g`. A pattern
    /// without groups yields the whole match.
    private static List<@Nullable Object> all(
            CallSite call, String source, String pattern, String flags) {
        var options = RegexOptions.of(flags);
        var regex = Regex.of(call, pattern, options);
        var text = new CodePoints(source);
        var matches = regex.in(text);
        var found = new CheckedList<@Nullable Object>();
        for (int from = 0; from <= text.length() && matches.find(from); ) {
            int[] offsets = matches.offsets();
            var groups = new CheckedList<@Nullable Object>();
            for (int i = Math.min(regex.groupCount(), 1); i <= regex.groupCount(); i++) {
                groups.add(matches.group(offsets, i));
            }
            ValueLimit.check(MATCH * (long) found.size());
            found.add(array(groups));
            if (!options.isGlobal()) {
                break;
            }
            from = matches.end() + (matches.start() == matches.end() ? 1 : 0);
        }
        return found;
    }

    private static void registerSplits(Builtins builtins) {
        builtins.two(
                        "regexp_split_to_array_no_flags",
                        (call, a, b) -> array(split(call, text(a), text(b), RegexOptions.DEFAULT)))
                .many(
                        "regexp_split_to_array",
                        (call, a) -> array(split(call, a, "regexp_split_to_array")))
                .rows(
                        "regexp_split_to_table_no_flags",
                        (call, a) ->
                                split(call, text(a[0]), text(a[1]), RegexOptions.DEFAULT)
                                        .iterator())
                .rows(
                        "regexp_split_to_table",
                        (call, a) -> split(call, a, "regexp_split_to_table").iterator());
    }

    private static List<@Nullable Object> split(
            CallSite call, @Nullable Object[] arguments, String function) {
        var options = RegexFunctions.optionsWithoutGlobal(text(arguments[2]), function);
        return split(call, text(arguments[0]), text(arguments[1]), options);
    }

    /// Splits a text at the matches. Empty matches at either end or directly after another match
    /// are ignored.
    private static List<@Nullable Object> split(
            CallSite call, String source, String pattern, RegexOptions options) {
        var text = new CodePoints(source);
        var matches = Regex.of(call, pattern, options).in(text);
        var parts = new CheckedList<@Nullable Object>();
        int start = 0;
        int lastEnd = 0;
        for (int from = 0; from <= text.length() && matches.find(from); ) {
            if (matches.start() < text.length() && matches.end() > lastEnd) {
                ValueLimit.check(ELEMENT * (long) parts.size());
                parts.add(text.slice(start, matches.start()));
                start = matches.end();
            }
            lastEnd = matches.end();
            from = lastEnd + (matches.start() == matches.end() ? 1 : 0);
        }
        parts.add(text.slice(start, text.length()));
        return parts;
    }

    /// The optional arguments, with defaults filled in.
    private record Options(int start, int number, int endOption, String flags, int group) {}

    private static void registerPlaces(Builtins builtins) {
        for (var suffix :
                new String[] {
                    "", "_no_start", "_no_n", "_no_endoption", "_no_flags", "_no_subexpr"
                }) {
            builtins.many(
                    "regexp_instr" + suffix,
                    (call, a) ->
                            place(
                                    call,
                                    text(a[0]),
                                    text(a[1]),
                                    new Options(
                                            a.length > 2 ? int4(a[2]) : 1,
                                            a.length > 3 ? int4(a[3]) : 1,
                                            a.length > 4 ? int4(a[4]) : 0,
                                            a.length > 5 ? text(a[5]) : "",
                                            a.length > 6 ? int4(a[6]) : 0)));
            if (!suffix.equals("_no_endoption")) {
                builtins.many(
                        "regexp_substr" + suffix,
                        (call, a) ->
                                part(
                                        call,
                                        text(a[0]),
                                        text(a[1]),
                                        new Options(
                                                a.length > 2 ? int4(a[2]) : 1,
                                                a.length > 3 ? int4(a[3]) : 1,
                                                0,
                                                a.length > 4 ? text(a[4]) : "",
                                                a.length > 5 ? int4(a[5]) : 0)));
            }
        }
    }

    private static int place(CallSite call, String source, String pattern, Options wanted) {
        check(wanted);
        int[] offsets = find(call, new CodePoints(source), pattern, wanted, "regexp_instr");
        int at = 2 * group(wanted, offsets) + wanted.endOption;
        return offsets == null || at >= offsets.length || offsets[at] < 0 ? 0 : offsets[at] + 1;
    }

    private static @Nullable String part(
            CallSite call, String source, String pattern, Options wanted) {
        check(wanted);
        var text = new CodePoints(source);
        int[] offsets = find(call, text, pattern, wanted, "regexp_substr");
        int at = 2 * group(wanted, offsets);
        return offsets == null || at >= offsets.length || offsets[at] < 0
                ? null
                : text.slice(offsets[at], offsets[at + 1]);
    }

    /// Returns the number of the group to report. In a pattern without groups, group 1 means the
    /// whole match.
    private static int group(Options wanted, int @Nullable [] offsets) {
        return offsets != null && offsets.length == 2 && wanted.group == 1 ? 0 : wanted.group;
    }

    private static void check(Options wanted) {
        RegexFunctions.checkStart(wanted.start);
        RegexFunctions.check(wanted.number, 1, "n");
        if (wanted.endOption != 0 && wanted.endOption != 1) {
            RegexFunctions.check(wanted.endOption, Integer.MAX_VALUE, "endoption");
        }
        RegexFunctions.check(wanted.group, 0, "subexpr");
    }

    private static int @Nullable [] find(
            CallSite call, CodePoints text, String pattern, Options wanted, String function) {
        var options = RegexFunctions.optionsWithoutGlobal(wanted.flags, function);
        var matches = Regex.of(call, pattern, options).in(text);
        int count = 0;
        for (int from = wanted.start - 1; from <= text.length() && matches.find(from); ) {
            if (++count == wanted.number) {
                return matches.offsets();
            }
            from = matches.end() + (matches.start() == matches.end() ? 1 : 0);
        }
        return null;
    }
}
