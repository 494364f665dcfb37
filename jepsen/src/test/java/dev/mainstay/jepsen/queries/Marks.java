package dev.mainstay.jepsen.queries;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Marks in generated text, which are removed before a server sees it.
///
/// `⟦simpler¦text⟧` tells the shrinker that `simpler` may replace `text`. `⟪number¦value¦type⟫` is
/// a value that is sent as a literal or as a bound parameter.
final class Marks {

    private static final Pattern VALUE = Pattern.compile("⟪(\\d+)¦([^⟫]*)¦(\\w+)⟫");
    private static final Pattern REDUCTION = Pattern.compile("⟦[^¦]*¦|⟧");

    private Marks() {}

    static String reducible(String text, String simpler) {
        return "⟦" + literal(simpler) + "¦" + text + "⟧";
    }

    static String optional(String text) {
        return text.isEmpty() ? "" : reducible(text, "");
    }

    static String value(Dice dice, SqlType type) {
        return "⟪" + dice.serial() + "¦" + Grammar.value(dice, type) + "¦" + type + "⟫";
    }

    /// Picks other values for the parameters, so that a cached plan runs again.
    static String withOtherParameters(Dice dice, String marked) {
        var picked = new HashMap<String, String>();
        return VALUE.matcher(marked)
                .replaceAll(value -> {
                    var other =
                            picked.computeIfAbsent(
                                    value.group(1),
                                    _ ->
                                            isBound(value)
                                                    ? Grammar.value(
                                                            dice, SqlType.valueOf(value.group(3)))
                                                    : value.group(2));
                    return Matcher.quoteReplacement(
                            "⟪" + value.group(1) + "¦" + other + "¦" + value.group(3) + "⟫");
                });
    }

    private static boolean isBound(MatchResult value) {
        return Integer.parseInt(value.group(1)) % 3 != 0;
    }

    static String quoted(String value) {
        return "'" + value.replace("'", "''") + "'";
    }

    /// Returns SQL with all values as literals.
    static String literal(String marked) {
        return render(marked, value -> quoted(value.group(2)));
    }

    /// Returns SQL with two thirds of the values as parameters, and adds those to `parameters`.
    static String bound(String marked, List<String> parameters) {
        var numbers = new ArrayList<String>();
        return render(
                marked,
                value -> {
                    if (!isBound(value)) {
                        return quoted(value.group(2));
                    }
                    // An expression of GROUP BY must have the same parameters in the select list.
                    if (!numbers.contains(value.group(1))) {
                        numbers.add(value.group(1));
                        parameters.add(value.group(2));
                    }
                    return "$" + (numbers.indexOf(value.group(1)) + 1);
                });
    }

    private static String render(String marked, Function<MatchResult, String> values) {
        return VALUE.matcher(REDUCTION.matcher(marked).replaceAll(""))
                .replaceAll(value -> Matcher.quoteReplacement(values.apply(value)));
    }

    /// Returns the reducible parts of a text with their marks, the longest first.
    static List<String> reducibleParts(String marked) {
        var parts = new LinkedHashSet<String>();
        var starts = new ArrayDeque<Integer>();
        for (int i = 0; i < marked.length(); i++) {
            if (marked.charAt(i) == '⟦') {
                starts.push(i);
            } else if (marked.charAt(i) == '⟧') {
                parts.add(marked.substring(starts.pop(), i + 1));
            }
        }
        return parts.stream().sorted(Comparator.comparingInt(String::length).reversed()).toList();
    }

    /// Replaces every occurrence of a reducible part by its simpler form.
    static String reduce(String marked, String part) {
        return marked.replace(part, part.substring(1, part.indexOf('¦')));
    }
}
