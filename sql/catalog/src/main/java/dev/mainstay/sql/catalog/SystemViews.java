package dev.mainstay.sql.catalog;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Loads the definitions of system views: SQL over the computed relations, one resource file for
/// each schema.
final class SystemViews {

    private static final String BEGIN = "CREATE VIEW ";
    private static final String AS = " AS\n";

    private SystemViews() {}

    /// Returns a schema's view definitions by name.
    static Map<String, String> of(String schema) {
        var resource = schema + ".sql";
        var stream =
                Objects.requireNonNull(
                        SystemViews.class.getResourceAsStream(resource), () -> resource);
        String text;
        try (stream) {
            text = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var views = new HashMap<String, String>();
        for (var statement : text.split(";\n", -1)) {
            int begin = statement.indexOf(BEGIN);
            if (begin >= 0) {
                int as = statement.indexOf(AS);
                views.put(
                        statement.substring(begin + BEGIN.length(), as),
                        statement.substring(as + AS.length()));
            }
        }
        return views;
    }
}
