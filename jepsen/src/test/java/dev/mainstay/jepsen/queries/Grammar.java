package dev.mainstay.jepsen.queries;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The values, operators and functions of `grammar.txt`, whose first lines explain the notation.
final class Grammar {

    private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*;[^{}]*)}");
    private static final Map<String, List<String>> SECTIONS = read("grammar.txt", "plans.txt");
    private static final Map<String, List<String>> NEWER_SECTIONS =
            read("grammar.txt", "plans.txt", "postgres18.txt");

    private Grammar() {}

    static List<String> section(String name) {
        return Objects.requireNonNull(SECTIONS.get(name), name);
    }

    /// Picks a line of a section and resolves its choices.
    static String pick(Dice dice, String name) {
        var sections = dice.hasNewerForms() ? NEWER_SECTIONS : SECTIONS;
        return resolve(dice, dice.pick(Objects.requireNonNull(sections.get(name), name)));
    }

    /// Picks a line of the form `type: template`.
    static Column typed(Dice dice, String name) {
        var line = pick(dice, name).split(": ", 2);
        return new Column(line[1], SqlType.valueOf(line[0].toUpperCase(Locale.ROOT)));
    }

    static String resolve(Dice dice, String line) {
        return CHOICE.matcher(line)
                .replaceAll(choice ->
                        Matcher.quoteReplacement(dice.oneOf(choice.group(1).split(";", -1))));
    }

    /// Picks a value. Half of all picks are among the first four, so that rows match each other.
    static String value(Dice dice, SqlType type) {
        var values = section("values " + type.symbol());
        return dice.pick(dice.percent(50) ? values.subList(0, Math.min(4, values.size())) : values);
    }

    private static Map<String, List<String>> read(String... files) {
        var sections = new HashMap<String, List<String>>();
        var name = "";
        try {
            var folder = Path.of("src/test/resources/queries");
            var lines = new ArrayList<String>();
            for (var file : files) {
                lines.addAll(Files.readAllLines(folder.resolve(file)));
            }
            for (var line : lines) {
                if (line.startsWith("== ")) {
                    name = line.substring(3);
                } else if (line.startsWith("drop: ")) {
                    if (!Objects.requireNonNull(sections.get(name)).remove(line.substring(6))) {
                        throw new IllegalStateException("no line to " + line);
                    }
                } else if (!line.isEmpty() && !line.startsWith("# ")) {
                    var entries = sections.computeIfAbsent(name, _ -> new ArrayList<>());
                    entries.addAll(
                            name.startsWith("values ")
                                    ? List.of(line.split("\\|", -1))
                                    : List.of(line));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sections;
    }
}
