package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/// Bounds the journal of a local cluster's node, which is a plain file that nobody else rotates. A
/// full file is copied to `journal.log.1` and emptied. This is a Logback filter that drops nothing,
/// so that it runs on the journal's thread between two lines.
public final class JournalRotation extends Filter<ILoggingEvent> {

    /// The system property that names the file to which standard output is appended.
    public static final String FILE = "mainstay.journal";

    private static final long BYTES_MAX = 64L << 20;
    private static final int LINES_BETWEEN_CHECKS = 256;

    private final @Nullable String file = System.getProperty(FILE);
    private int lines;

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (file != null && lines++ % LINES_BETWEEN_CHECKS == 0) {
            rotate(Path.of(file), BYTES_MAX);
        }
        return FilterReply.NEUTRAL;
    }

    static void rotate(Path journal, long bytesMax) {
        try {
            if (Files.size(journal) > bytesMax) {
                var older = journal.resolveSibling(journal.getFileName() + ".1");
                Files.copy(journal, older, StandardCopyOption.REPLACE_EXISTING);
                Files.write(journal, new byte[0]);
            }
        } catch (IOException _) {
            // The next check tries again, and there is no other journal to tell.
        }
    }
}
