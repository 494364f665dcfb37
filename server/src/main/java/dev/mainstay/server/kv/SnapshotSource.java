package dev.mainstay.server.kv;

import java.io.IOException;
import java.nio.file.Path;

/// Makes what `MaintenanceParser.Snapshot` sends.
public interface SnapshotSource {

    /// Writes a file that the caller deletes; long.
    Made make() throws IOException;

    /// @param revision the one that it holds
    record Made(Path file, long revision) {}
}
