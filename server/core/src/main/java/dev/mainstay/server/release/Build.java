package dev.mainstay.server.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The version and the commit of a build.
///
/// @param commit ends in `-dirty` if the checkout had uncommitted changes; null if it is unknown
public record Build(String version, @Nullable String commit) {

    private static final String UNKNOWN = "unknown";

    private static final Properties INFO = readInfo();

    /// The build that this process runs.
    public static final Build CURRENT =
            parse(
                    INFO.getProperty("version", "unpackaged")
                            + "+"
                            + INFO.getProperty("commit", UNKNOWN));

    /// Equal in two processes only if they run the same sources on the same Java and architecture.
    /// Classes that Maven has not built have no checksum of their sources, and equal no others.
    public static final String FINGERPRINT =
            String.join(
                    "/",
                    CURRENT.toString(),
                    INFO.containsKey("sources")
                            ? INFO.getProperty("sources")
                            : UUID.randomUUID().toString(),
                    Runtime.version().toString(),
                    System.getProperty("os.arch"));

    /// Reads the output of `bin/build-info`.
    private static Properties readInfo() {
        var info = new Properties();
        try (var in = Build.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                info.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return info;
    }

    /// Reads what [#toString] returns.
    public static Build parse(String text) {
        var parts = text.split("\\+", 2);
        return new Build(parts[0], parts.length == 1 || parts[1].equals(UNKNOWN) ? null : parts[1]);
    }

    /// Returns the commit, or `unknown`.
    public String commitText() {
        return commit == null ? UNKNOWN : commit;
    }

    /// Returns both parts as semantic versioning writes them: `0.4.0+1a2b3c4d`.
    @Override
    public String toString() {
        return commit == null ? version : version + "+" + commit;
    }
}
