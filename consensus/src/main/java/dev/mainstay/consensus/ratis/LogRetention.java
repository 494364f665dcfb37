package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// How much of a log stays on disk behind the state, so that a member that was away for a short
/// time need not fetch the whole state. A file of the log stays whole or goes.
///
/// Ratis itself counts entries, of which one may have a few bytes or some megabytes.
///
/// @param bytes at most, beside the file that is being written
/// @param entries no more files than it takes for so many
record LogRetention(long bytes, long entries) {

    private static final long NONE = -1;

    /// The last index that may go, or -1.
    ///
    /// @param current where the files of the log are
    /// @param last the log's last index
    long purgeable(Path current, long last) throws IOException {
        long size = 0;
        for (var segment : SegmentFile.in(current).reversed()) {
            if (!segment.isOpen()) {
                size += size(segment);
                if (size > bytes || last - segment.end() >= entries) {
                    return segment.end();
                }
            }
        }
        return NONE;
    }

    private static long size(SegmentFile segment) throws IOException {
        try {
            return Files.size(segment.file());
        } catch (NoSuchFileException _) {
            // Ratis deletes what was purged on a thread of its own.
            return 0;
        }
    }
}
