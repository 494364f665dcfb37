package dev.mainstay.server.security.hba;

import dev.mainstay.server.config.TextFile;
import dev.mainstay.server.security.hba.HbaRule.Location;
import dev.mainstay.server.security.hba.HbaRule.Word;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a `pg_hba.conf` into lines of tokens. It joins continued lines, replaces `include`,
/// `include_if_exists` and `include_dir` by the lines of those files, and `@FILE` by the tokens of
/// that file.
final class HbaTokenizer {

    private static final int DEPTH_MAX = 10;
    private static final String SUFFIX = ".conf";

    /// A line that is neither blank nor a comment.
    ///
    /// @param fields each is a comma-separated list of tokens
    /// @param error why a file that the line names cannot be read; then there are no fields
    record Line(Location location, List<List<Word>> fields, @Nullable String error) {}

    /// The file being read, to which the names of other files are relative.
    private final Path file;

    private final int depth;

    private HbaTokenizer(Path file, int depth) {
        this.file = file;
        this.depth = depth;
    }

    static List<Line> split(String text, Path file) {
        return new HbaTokenizer(file, 0).lines(text);
    }

    private List<Line> lines(String text) {
        var lines = new ArrayList<Line>();
        var written = text.lines().toList();
        for (int next = 0; next < written.size(); ) {
            var location = new Location(file, next + 1);
            var joined = new StringBuilder();
            boolean isContinued;
            do {
                var part = written.get(next++);
                isContinued = part.endsWith("\\");
                joined.append(part, 0, part.length() - (isContinued ? 1 : 0));
            } while (isContinued && next < written.size());
            try {
                lines.addAll(expand(location, fields(joined.toString())));
            } catch (IOException e) {
                lines.add(new Line(location, List.of(), String.valueOf(e.getMessage())));
            }
        }
        return lines;
    }

    private List<Line> expand(Location location, List<List<Word>> fields) throws IOException {
        var own = List.of(new Line(location, fields, null));
        if (fields.size() != 2 || fields.get(0).size() != 1 || fields.get(1).size() != 1) {
            return fields.isEmpty() ? List.of() : own;
        }
        var name = fields.get(1).getFirst().text();
        return switch (fields.get(0).getFirst().text()) {
            case "include" -> include(resolve(name), false);
            case "include_if_exists" -> include(resolve(name), true);
            case "include_dir" -> includeDirectory(name);
            default -> own;
        };
    }

    private Path resolve(String name) throws IOException {
        if (name.indexOf('\0') >= 0) {
            throw new IOException("invalid zero byte in the name of a file");
        }
        return file.resolveSibling(name).normalize();
    }

    private List<Line> include(Path other, boolean mayBeMissing) throws IOException {
        var failure = "could not open file \"" + other + "\": ";
        if (depth == DEPTH_MAX) {
            throw new IOException(failure + "maximum nesting depth exceeded");
        }
        try {
            return new HbaTokenizer(other, depth + 1).lines(TextFile.read(other));
        } catch (IOException e) {
            if (mayBeMissing && e instanceof NoSuchFileException) {
                return List.of();
            }
            throw new IOException(failure + TextFile.reason(e), e);
        }
    }

    private List<Line> includeDirectory(String name) throws IOException {
        if (name.isBlank()) {
            throw new IOException("empty configuration directory name");
        }
        var directory = resolve(name);
        List<Path> files;
        try (var entries = Files.list(directory)) {
            files = entries.filter(HbaTokenizer::isConfiguration).sorted().toList();
        } catch (IOException e) {
            throw new IOException("could not open directory \"" + directory + "\"", e);
        }
        var lines = new ArrayList<Line>();
        for (var other : files) {
            lines.addAll(include(other, false));
        }
        return lines;
    }

    private static boolean isConfiguration(Path entry) {
        var name = String.valueOf(entry.getFileName());
        return name.endsWith(SUFFIX) && !name.startsWith(".") && !Files.isDirectory(entry);
    }

    /// Splits a line into fields at blanks. A field whose `@FILE` is empty matches nothing, whereas
    /// PostgreSQL drops it and takes the next field for it.
    private List<List<Word>> fields(String line) throws IOException {
        var fields = new ArrayList<List<Word>>();
        var scan = new Scan(line);
        var field = new ArrayList<Word>();
        for (var word = scan.next(); word != null; word = scan.next()) {
            if (!word.isQuoted() && word.text().startsWith("@") && word.text().length() > 1) {
                field.addAll(listed(word.text().substring(1)));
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

    private List<Word> listed(String name) throws IOException {
        var words = new ArrayList<Word>();
        for (var line : include(resolve(name), false)) {
            if (line.error != null) {
                throw new IOException(line.error);
            }
            line.fields.forEach(words::addAll);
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
