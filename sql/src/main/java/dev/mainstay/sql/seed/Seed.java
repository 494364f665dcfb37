package dev.mainstay.sql.seed;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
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
/// in `own/`, which has the same columns.
public final class Seed {

    private final Map<String, Integer> columns = new HashMap<>();
    private final List<@Nullable String[]> rows = new ArrayList<>();

    private Seed() {}

    /// Loads a table, such as `pg_type`.
    public static Seed of(String table) {
        var seed = new Seed();
        var resource = table + ".tsv";
        seed.read(Objects.requireNonNull(Seed.class.getResourceAsStream(resource), () -> resource));
        var own = Seed.class.getResourceAsStream("own/" + resource);
        if (own != null) {
            seed.read(own);
        }
        return seed;
    }

    private void read(InputStream stream) {
        try (var lines =
                new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            var header = split(Objects.requireNonNull(lines.readLine()));
            for (int i = 0; i < header.length; i++) {
                columns.put(Objects.requireNonNull(header[i]), i);
            }
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                rows.add(split(line));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<Row> rows() {
        return rows.stream().map(row -> new Row(this, row)).toList();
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

        private final Seed seed;
        private final @Nullable String[] values;

        private Row(Seed seed, @Nullable String[] values) {
            this.seed = seed;
            this.values = values;
        }

        /// Whether the table has such a column.
        public boolean has(String column) {
            return seed.columns.containsKey(column);
        }

        public @Nullable String optional(String column) {
            return values[
                    Objects.requireNonNull(seed.columns.get(column), () -> "no column " + column)];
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
