package dev.mainstay.server.security.hba;

import dev.mainstay.server.config.TextFile;
import dev.mainstay.server.security.hba.HbaRule.Word;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Splits the lines of a `pg_hba.conf` into tokens, and expands `@FILE` to the tokens of that file.
final class HbaTokenizer {

    private static final int DEPTH_MAX = 10;

    private final Path origin;
    private final Set<Path> files = new LinkedHashSet<>();

    /// @param origin the file being read, to which included files are relative
    HbaTokenizer(Path origin) {
        this.origin = origin;
    }

    /// Returns the files that were included.
    List<Path> files() {
        return List.copyOf(files);
    }

    /// Splits a line into fields at blanks. Each field is a comma-separated list of tokens.
    List<List<Word>> fields(String line) throws IOException {
        return fields(line, origin, 0);
    }

    private List<List<Word>> fields(String line, Path from, int depth) throws IOException {
        var fields = new ArrayList<List<Word>>();
        var scan = new Scan(line);
        var field = new ArrayList<Word>();
        for (var word = scan.next(); word != null; word = scan.next()) {
            if (!word.isQuoted() && word.text().startsWith("@") && word.text().length() > 1) {
                field.addAll(listed(word.text().substring(1), from, depth + 1));
            } else {
                field.add(word);
            }
            if (!scan.endedWithComma) {
                fields.add(field);
                field = new ArrayList<>();
            }
        }
        if (!field.isEmpty()) {
            fields.add(field);
        }
        return fields;
    }

    private List<Word> listed(String name, Path from, int depth) throws IOException {
        var file = from.resolveSibling(name);
        files.add(file);
        if (depth > DEPTH_MAX) {
            throw new IOException(
                    "could not open file \"%s\": maximum nesting depth exceeded".formatted(file));
        }
        String text;
        try {
            text = TextFile.read(file);
        } catch (IOException e) {
            var why =
                    e instanceof NoSuchFileException
                            ? "No such file or directory"
                            : String.valueOf(e.getMessage());
            throw new IOException(
                    "could not open secondary authentication file \"@%s\" as \"%s\": %s"
                            .formatted(name, file, why),
                    e);
        }
        var words = new ArrayList<Word>();
        for (var line : text.lines().toList()) {
            fields(line, file, depth).forEach(words::addAll);
        }
        return words;
    }

    private static final class Scan {

        private final String line;
        private int at;
        private boolean endedWithComma;

        Scan(String line) {
            this.line = line;
        }

        private static boolean isBlank(char c) {
            return c == ' ' || c == '\t' || c == '\r';
        }

        private boolean isAt(char c) {
            return at < line.length() && line.charAt(at) == c;
        }

        /// Returns the next token; null at the end of the line or at a comment.
        private @Nullable Word next() {
            while (at < line.length() && (isBlank(line.charAt(at)) || isAt(','))) {
                at++;
            }
            if (at == line.length() || isAt('#')) {
                return null;
            }
            boolean isQuoted = isAt('"');
            boolean isInside = false;
            var text = new StringBuilder();
            for (; at < line.length(); at++) {
                char c = line.charAt(at);
                if (!isInside && (isBlank(c) || c == ',' || c == '#')) {
                    break;
                }
                if (c != '"') {
                    text.append(c);
                } else if (isInside && at + 1 < line.length() && line.charAt(at + 1) == '"') {
                    text.append(c);
                    at++;
                } else {
                    isInside = !isInside;
                }
            }
            endedWithComma = isAt(',');
            return new Word(text.toString(), isQuoted);
        }
    }
}
