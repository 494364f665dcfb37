package dev.mainstay.server.movein;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/// What the checks have to say about the source's objects and settings.
final class Findings {
    private enum Severity {
        /// The move would fail or lose data.
        ERROR,
        /// Something will behave differently on the target.
        WARNING,
        NOTE
    }

    private record Finding(Severity severity, String object, String text) {}

    private final List<Finding> all = new ArrayList<>();

    private final Set<String> leftOut;

    Findings() {
        this(Set.of());
    }

    /// @param leftOut the names of the differences that the operator accepts
    Findings(Set<String> leftOut) {
        this.leftOut = leftOut;
    }

    /// Reports that the target would not keep a rule of the source. That is an error, unless the
    /// operator has left the rule out.
    void difference(String name, String text) {
        if (leftOut.contains(name)) {
            note(name, "left out");
        } else {
            error(name, text + ". To move without it, add --leave-out '" + name + "'");
        }
    }

    void error(String object, String text) {
        all.add(new Finding(Severity.ERROR, object, text));
    }

    void warning(String object, String text) {
        all.add(new Finding(Severity.WARNING, object, text));
    }

    void note(String object, String text) {
        all.add(new Finding(Severity.NOTE, object, text));
    }

    boolean mentions(String object) {
        return all.stream().anyMatch(finding -> finding.object.equals(object));
    }

    long errors() {
        return all.stream().filter(finding -> finding.severity == Severity.ERROR).count();
    }

    /// Prints a line for each finding, the errors first.
    void print(Consumer<String> out) {
        all.stream()
                .sorted(Comparator.comparing(Finding::severity))
                .map(Findings::line)
                .forEach(out);
    }

    /// Fails with the errors, if there are any.
    void requireNoErrors(String consequence) {
        if (errors() > 0) {
            var lines = new ArrayList<>(List.of(consequence));
            all.stream()
                    .filter(finding -> finding.severity == Severity.ERROR)
                    .map(Findings::line)
                    .forEach(lines::add);
            throw new MoveInFailure(String.join("\n", lines));
        }
    }

    private static String line(Finding finding) {
        return "%s: %s: %s"
                .formatted(
                        finding.severity.name().toLowerCase(Locale.ROOT),
                        finding.object,
                        finding.text);
    }
}
