package dev.mainstay.server.security.hba;

import dev.mainstay.server.config.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules of a `pg_hba.conf`. The first one that matches a connection applies.
///
/// @param lists the `@` files that the rules include
public record HbaRules(List<HbaRule> rows, List<Path> lists) {

    /// The rules without a file: this machine is trusted, and others need a password.
    public static final HbaRules STANDARD =
            parse(
                    """
                    host all all 127.0.0.0/8 trust
                    host all all ::1/128 trust
                    host all all all scram-sha-256
                    """);

    public static final HbaRule TRUST = STANDARD.rows.getFirst();
    public static final HbaRule PASSWORD = STANDARD.rows.getLast();

    public HbaRules {
        rows = List.copyOf(rows);
        lists = List.copyOf(lists);
    }

    /// Reads a file, including its invalid rules; see [#firstError].
    public static HbaRules read(Path file) throws IOException {
        try {
            return parse(TextFile.read(file), file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e, e);
        }
    }

    public static HbaRules parse(String text) {
        return parse(text, Path.of("pg_hba.conf"));
    }

    private static HbaRules parse(String text, Path file) {
        var rows = new ArrayList<HbaRule>();
        var words = new HbaTokenizer(file);
        var lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            int first = i + 1;
            var line = lines.get(i);
            while (line.endsWith("\\") && i + 1 < lines.size()) {
                i++;
                line = line.substring(0, line.length() - 1) + lines.get(i);
            }
            rows.addAll(row(first, line, words));
        }
        return new HbaRules(rows, words.files());
    }

    /// Parses one line; returns no rule for a blank line or a comment.
    private static List<HbaRule> row(int number, String line, HbaTokenizer words) {
        try {
            var fields = words.fields(line);
            return fields.isEmpty() ? List.of() : List.of(new HbaRuleParser(number, fields).read());
        } catch (IOException e) {
            return List.of(HbaRule.invalid(number, String.valueOf(e.getMessage())));
        }
    }

    /// Returns null if all rules are valid.
    public @Nullable String firstError() {
        for (var row : rows) {
            if (row.error() != null) {
                return "line " + row.line() + ": " + row.error();
            }
        }
        return null;
    }

    /// Returns the first matching rule; null if there is none.
    public @Nullable HbaRule find(HbaRule.Client client) {
        for (var row : rows) {
            if (row.matches(client)) {
                return row;
            }
        }
        return null;
    }
}
