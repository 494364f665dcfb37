package dev.mainstay.jepsen.streams;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes the statements of one round from the templates in `streams/statements.txt`.
final class StatementGenerator {
    private static final Map<String, List<String>> SECTIONS = read();
    private static final Pattern CHOICE = Pattern.compile("\\{([^{}]*)}|\\$([a-z]+)");

    /// Neither server keeps a random text of this size within its row.
    private static final int LARGE_BYTES = 15_000;

    /// @param isOrdered whether the statement's changes must come in the same order on both servers
    record Statement(String text, boolean isOrdered) {}

    private final Random random;
    private final boolean hasFilters;
    private int texts;

    StatementGenerator(Random random) {
        this.random = random;
        hasFilters = random.nextInt(3) == 0;
    }

    private static Map<String, List<String>> read() {
        try (var in = StatementGenerator.class.getResourceAsStream("/streams/statements.txt")) {
            var text =
                    new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            var sections = new HashMap<String, List<String>>();
            var lines = new ArrayList<String>();
            for (var line : text.lines().toList()) {
                if (line.startsWith("[")) {
                    lines = new ArrayList<>();
                    sections.put(line.substring(1, line.length() - 1), lines);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    lines.add(line);
                }
            }
            return sections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> section(String name) {
        return Objects.requireNonNull(SECTIONS.get(name), name);
    }

    /// Returns whether publications may get row filters and column lists.
    boolean hasFilters() {
        return hasFilters;
    }

    List<String> setup() {
        return section("setup").stream().map(this::expand).toList();
    }

    Statement next() {
        int choice = random.nextInt(100);
        var name = choice < 50 ? "one" : choice < 75 ? "many" : "ddl";
        var templates = new ArrayList<String>();
        for (var line : section(hasFilters && choice >= 96 ? "filters" : name)) {
            var parts = line.split(" ", 2);
            for (int i = Integer.parseInt(parts[0]); i > 0; i--) {
                templates.add(parts[1]);
            }
        }
        return new Statement(expand(pick(templates)), !name.equals("many"));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String expand(String template) {
        return CHOICE.matcher(template)
                .replaceAll(match ->
                        Matcher.quoteReplacement(
                                match.group(1) == null
                                        ? named(match.group(2))
                                        : expand(pick(List.of(match.group(1).split("\\|", -1))))));
    }

    private String named(String name) {
        return switch (name) {
            case "k" -> String.valueOf(random.nextInt(30));
            case "v" ->
                    "'" + (!hasFilters && random.nextInt(8) == 0 ? large() : "v" + texts++) + "'";
            default -> expand(pick(section(name)));
        };
    }

    private String large() {
        var bytes = new byte[LARGE_BYTES];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
