package dev.mainstay.sql.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A file of statements, each on one line with its answer indented below it. "Tests" in
/// `CONTRIBUTING.md` describes the format.
public record Script(Path file, List<String> lines) {

    static final String INDENT = "  ";
    static final String TITLE = "== ";

    /// Begins a comment that marks the next statement, or the scenario around the comment, as one
    /// where we differ from PostgreSQL on purpose.
    static final String DIFFERS = "# differs:";

    /// Returns the scripts at or below `path`, sorted by name.
    public static List<Path> find(Path path) throws IOException {
        try (var files = Files.walk(path)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    public static Script read(Path file) throws IOException {
        var lines = Files.readAllLines(file);
        if (lines.isEmpty() || !lines.getFirst().startsWith("# ")) {
            throw new IOException(file + " must begin with a comment that says what it covers");
        }
        return new Script(file, lines);
    }

    /// Returns true for a comment, a title or an empty line, which a player copies unchanged.
    static boolean isRemark(String line) {
        return line.isEmpty() || line.startsWith("#") || line.startsWith(TITLE);
    }

    /// Splits the lines before each title. The first part is the file's heading, or the whole of a
    /// script that has no scenarios.
    List<List<String>> parts() {
        var parts = new ArrayList<List<String>>();
        for (var line : lines) {
            if (parts.isEmpty() || line.startsWith(TITLE)) {
                parts.add(new ArrayList<>());
            }
            parts.getLast().add(line);
        }
        return parts;
    }

    /// Describes the first line in which `found` differs from this script.
    public Optional<String> firstDifference(List<String> found) {
        if (found.equals(lines)) {
            return Optional.empty();
        }
        int index = 0;
        while (index < Math.min(lines.size(), found.size())
                && lines.get(index).equals(found.get(index))) {
            index++;
        }
        var title = "";
        var statement = "";
        for (var line : lines.subList(0, index)) {
            if (line.startsWith(TITLE)) {
                title = " " + line;
            } else if (!isRemark(line) && !line.startsWith(INDENT)) {
                statement = line;
            }
        }
        return Optional.of(
                "%s:%d%s\nstatement: %s\nexpected:  %s\nfound:     %s"
                        .formatted(
                                file,
                                index + 1,
                                title,
                                statement,
                                describe(lines, index),
                                describe(found, index)));
    }

    private static String describe(List<String> lines, int index) {
        return index < lines.size() ? '"' + lines.get(index) + '"' : "the end of the file";
    }
}
