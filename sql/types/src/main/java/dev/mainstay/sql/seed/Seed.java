package dev.mainstay.sql.seed;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The built-in rows of one PostgreSQL catalog table, read from a resource in COPY's text format
/// with a header line. The rows of Mainstay's own objects follow from the resource of the same name
/// in `own/`, and those of all extensions, installed or not, from the one in `extension/`.
public final class Seed {

    private final List<Row> rows = new ArrayList<>();

    private Seed() {}

    /// Loads a table, such as `pg_type`.
    public static Seed of(String table) {
        var seed = new Seed();
        for (var folder : List.of("", "own/", "extension/")) {
            seed.read(folder + table);
        }
        assert !seed.rows.isEmpty() : table;
        return seed;
    }

    /// Loads only the rows of a table that neither PostgreSQL 15 nor an extension has.
    public static Seed ofOwn(String table) {
        var seed = new Seed();
        seed.read("own/" + table);
        return seed;
    }

    /// Loads only the extensions' rows of a table.
    public static Seed ofExtensions(String table) {
        var seed = new Seed();
        seed.read("extension/" + table);
        return seed;
    }

    private void read(String name) {
        var stream = Seed.class.getResourceAsStream(name + ".tsv");
        if (stream == null) {
            return;
        }
        try (var lines =
                new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            var columns = new HashMap<String, Integer>();
            var header = split(Objects.requireNonNull(lines.readLine()));
            for (int i = 0; i < header.length; i++) {
                columns.put(Objects.requireNonNull(header[i]), i);
            }
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                rows.add(new Row(columns, split(line)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<Row> rows() {
        return List.copyOf(rows);
    }

    private static @Nullable String[] split(String line) {
        var fields = line.split("\t", -1);
        @Nullable String[] values = new @Nullable String[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = fields[i].equals("\\N") ? null : unescape(fields[i]);
        }
        return values;
    }

    private static String unescape(String field) {
        if (field.indexOf('\\') < 0) {
            return field;
        }
        var text = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c == '\\' && i + 1 < field.length()) {
                c = field.charAt(++i);
                text.append(
                        switch (c) {
                            case 'n' -> '\n';
                            case 't' -> '\t';
                            case 'r' -> '\r';
                            default -> c;
                        });
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    /// One row; columns by name.
    public static final class Row {

        private final Map<String, Integer> columns;
        private final @Nullable String[] values;

        private Row(Map<String, Integer> columns, @Nullable String[] values) {
            this.columns = columns;
            this.values = values;
        }

        /// Returns the name of the extension that brings the row, or null.
        public @Nullable String extension() {
            return has("extension") ? text("extension") : null;
        }

        /// Whether the table has such a column.
        public boolean has(String column) {
            return columns.containsKey(column);
        }

        public @Nullable String optional(String column) {
            return values[Objects.requireNonNull(columns.get(column), () -> "no column " + column)];
        }

        public String text(String column) {
            return Objects.requireNonNull(optional(column), column);
        }

        public int oid(String column) {
            return Integer.parseUnsignedInt(text(column));
        }

        public boolean isTrue(String column) {
            return text(column).equals("t");
        }

        public char letter(String column) {
            return text(column).charAt(0);
        }

        /// Parses an oidvector (`23 25`) or an array (`{23,25}`). NULL gives an empty list.
        public List<Integer> oids(String column) {
            var text = optional(column);
            if (text == null) {
                return List.of();
            }
            var found = new ArrayList<Integer>();
            for (var part : text.replaceAll("[{}]", "").split("[ ,]", -1)) {
                if (!part.isEmpty()) {
                    found.add(Integer.parseUnsignedInt(part));
                }
            }
            return List.copyOf(found);
        }
    }
}
