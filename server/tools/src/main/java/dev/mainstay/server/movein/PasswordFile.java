package dev.mainstay.server.movein;

import dev.mainstay.server.config.TextFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Looks up passwords in libpq's password file, whose lines are `host:port:database:user:password`.
final class PasswordFile {
    private static final Pattern LINE =
            Pattern.compile("((?:[^:\\\\]|\\\\.)*+):".repeat(4) + "((?:[^:\\\\]|\\\\.?)*+).*");

    private PasswordFile() {}

    /// Returns the file that `PGPASSFILE` names, or else `~/.pgpass`.
    static Path standard() {
        var named = System.getenv().getOrDefault("PGPASSFILE", "");
        return named.isBlank()
                ? Path.of(System.getProperty("user.home"), ".pgpass")
                : Path.of(named);
    }

    /// Returns the password of the first line that matches a host, port, database and user. Null if
    /// no line matches, or the file cannot be opened.
    static @Nullable String find(Path file, List<String> wanted) {
        try {
            for (var text : TextFile.read(file).lines().toList()) {
                var line = LINE.matcher(text.strip());
                if (line.matches()
                        && IntStream.range(0, 4)
                                .allMatch(i -> matches(line.group(i + 1), wanted.get(i)))) {
                    return unescape(line.group(5));
                }
            }
            return null;
        } catch (CharConversionException e) {
            throw new MoveInFailure("the password file " + e.getMessage());
        } catch (IOException _) {
            return null;
        }
    }

    private static boolean matches(String field, String wanted) {
        return field.equals("*") || unescape(field).equals(wanted);
    }

    private static String unescape(String field) {
        return field.replaceAll("\\\\(.)", "$1");
    }
}
