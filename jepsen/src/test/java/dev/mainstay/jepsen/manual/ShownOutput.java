package dev.mainstay.jepsen.manual;

import dev.mainstay.jepsen.manual.ManualPage.RunCommand;
import dev.mainstay.jepsen.manual.ReaderShell.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Compares what a command has printed with what its page shows. A page may leave out lines, but
/// neither an error of a command that succeeds, nor some of the rows of `psql -At`.
final class ShownOutput {

    /// The manual explains the one error that every restore of roles has.
    private static final Pattern ERROR =
            Pattern.compile("(psql:\\S* )?(ERROR|FATAL): (?!role \"postgres\" already exists).*");

    /// A notice, a command tag or an empty line.
    private static final Pattern NO_ROW = Pattern.compile("[A-Z]{4,}: .*|[A-Z]{2}[A-Z \\d]*|");

    private ShownOutput() {}

    static boolean matches(RunCommand step, Result result) {
        var shown = step.shown();
        var omitted = new ArrayList<String>();
        int next = 0;
        for (var line : result.output().lines().map(ShownOutput::withoutPadding).toList()) {
            if (next < shown.size() && line.matches(pattern(shown.get(next)))) {
                next++;
            } else {
                omitted.add(line);
            }
        }
        if (next < shown.size() || step.fails() != (result.exit() != 0)) {
            return false;
        }
        boolean showsAllRows =
                step.command().matches("(?s)(\\w+=\\S* )*psql .*-At.*")
                        && !shown.isEmpty()
                        && !shown.contains("…");
        return step.fails()
                || (omitted.stream().noneMatch(ERROR.asMatchPredicate())
                        && (!showsAllRows || omitted.stream().allMatch(NO_ROW.asMatchPredicate())));
    }

    private static String pattern(String shown) {
        return Arrays.stream(withoutPadding(shown).split("…", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
    }

    /// Removes what depends on the width of a table's columns.
    private static String withoutPadding(String line) {
        return line.strip()
                .replaceAll(" +", " ")
                .replaceAll(" ?\\| ?", "|")
                .replaceAll("--+", "--");
    }
}
