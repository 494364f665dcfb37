package dev.mainstay.server.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a [LeaderHistory] across restarts, so that an outage of all nodes has a beginning. Used by
/// one thread at a time.
///
/// The file serves only a report. So it is overwritten in place and never synced, and no failure to
/// read or write it matters.
public final class LeaderHistoryFile {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHistoryFile.class);

    private final Path file;
    private final LeaderHistory history;
    private long savedVersion;

    /// Restores the history from the file, if there is one.
    public LeaderHistoryFile(Path file, LeaderHistory history) {
        this.file = file;
        this.history = history;
        try {
            history.restore(Files.readAllBytes(file));
        } catch (IOException e) {
            LOG.debug("cannot read {}", file, e);
        }
        savedVersion = history.version();
    }

    /// Writes the history if it has changed.
    public void save() {
        long version = history.version();
        if (version == savedVersion) {
            return;
        }
        var bytes = history.save();
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes);
            out.setLength(bytes.length);
            savedVersion = version;
        } catch (IOException e) {
            LOG.debug("cannot write {}", file, e);
        }
    }
}
