package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The templates of `statements.txt`, whose first lines explain the notation.
final class StatementGrammar {
    static final Path FOLDER = Path.of("src", "test", "resources", "schedules");

    private static final Pattern NAME = Pattern.compile("\\$[a-z]+");
    private static final Pattern INNERMOST_CHOICE = Pattern.compile("\\{([^{}]*)}");

    private final Map<String, String> definitions = new HashMap<>();
    private final Map<String, List<String>> templates = new LinkedHashMap<>();

    StatementGrammar() throws IOException {
        var topic = new ArrayList<String>();
        for (var line : Files.readAllLines(FOLDER.resolve("statements.txt"))) {
            if (line.startsWith("$")) {
                var parts = line.split(" = ", 2);
                definitions.put(parts[0], withDefinitions(parts[1]));
            } else if (line.startsWith("== ")) {
                topic = new ArrayList<>();
                templates.put(line.substring(3), topic);
            } else if (!line.isBlank() && !line.startsWith("#")) {
                topic.add(withDefinitions(line));
            }
        }
    }

    private String withDefinitions(String text) {
        return NAME.matcher(text)
                .replaceAll(name -> Objects.requireNonNull(definitions.get(name.group()), text));
    }

    List<String> topics() {
        return List.copyOf(templates.keySet());
    }

    /// The statements of one random template of the topic.
    List<String> statements(String topic, RandomGenerator random) {
        var text = pick(Objects.requireNonNull(templates.get(topic), topic), random);
        while (text.contains("{")) {
            text =
                    INNERMOST_CHOICE
                            .matcher(text)
                            .replaceAll(choice -> {
                                var alternatives = List.of(choice.group(1).split("\\|", -1));
                                return Matcher.quoteReplacement(pick(alternatives, random));
                            });
        }
        return List.of(text.replaceAll(" +", " ").strip().split(" ;; "));
    }

    static <T> T pick(List<T> alternatives, RandomGenerator random) {
        return alternatives.get(random.nextInt(alternatives.size()));
    }
}
