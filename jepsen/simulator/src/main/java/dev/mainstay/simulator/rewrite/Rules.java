package dev.mainstay.simulator.rewrite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The contents of `rules.txt`, which describes each kind of rule. Classes have their internal
/// names.
public final class Rules {

    private final Map<String, List<Replacement>> replacements = new HashMap<>();
    private final Map<String, List<Rule>> rules = new LinkedHashMap<>();
    private final List<String> preempted = new ArrayList<>();

    enum Kind {
        REPLACEMENTS,
        PREEMPT,
        SKIP,
        PER_PROCESS,
        RARE
    }

    /// @param member the name of a method or a field
    /// @param label the rest of the line
    record Rule(Kind kind, String member, String label) {}

    public Rules() {
        new String(read("rules.txt"), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(this::add);
    }

    private static byte[] read(String resource) {
        try (var in = Rules.class.getResourceAsStream(resource)) {
            return Objects.requireNonNull(in, resource).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(String line) {
        var words = (line + " # #").split("[ #]", 4);
        var kind = Kind.valueOf(words[0].replace('-', '_').toUpperCase(Locale.ROOT));
        var type = words[1].replace('.', '/');
        if (kind == Kind.PREEMPT) {
            preempted.add(type + "/");
            return;
        }
        // A rule for a class that has moved must not go unnoticed.
        var bytes = read("/" + type + ".class");
        if (kind == Kind.REPLACEMENTS) {
            Replacement.in(bytes)
                    .forEach(each ->
                            replacements
                                    .computeIfAbsent(each.target(), _ -> new ArrayList<>())
                                    .add(each));
        } else {
            rules.computeIfAbsent(type, _ -> new ArrayList<>())
                    .add(new Rule(kind, words[2], words[3].replace("#", "").strip()));
        }
    }

    /// Returns the labels of the rare paths.
    public List<String> rarePaths() {
        return rules.values().stream()
                .flatMap(List::stream)
                .filter(rule -> rule.kind == Kind.RARE)
                .map(Rule::label)
                .sorted()
                .distinct()
                .toList();
    }

    boolean preempts(String type) {
        return preempted.stream().anyMatch(type::startsWith);
    }

    Set<String> classes() {
        var all = new TreeSet<>(replacements.keySet());
        all.addAll(rules.keySet());
        return all;
    }

    List<Replacement> replacements(String type) {
        return replacements.getOrDefault(type, List.of());
    }

    List<Rule> of(String type) {
        return rules.getOrDefault(type, List.of());
    }

    Optional<Rule> find(Kind kind, String type, String member) {
        return of(type).stream()
                .filter(rule -> rule.kind == kind && rule.member.equals(member))
                .findFirst();
    }
}
