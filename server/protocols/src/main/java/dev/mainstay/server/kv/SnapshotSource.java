package dev.mainstay.server.kv;

import java.io.IOException;
import java.nio.file.Path;

/// Creates the file that `Maintenance.Snapshot` sends.
public interface SnapshotSource {

    /// Writes a snapshot file, which the caller deletes. Slow.
    SnapshotFile create() throws IOException;

    /// A snapshot file and its revision.
    record SnapshotFile(Path file, long revision) {}
}
