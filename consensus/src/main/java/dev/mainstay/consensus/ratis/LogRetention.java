package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// How much log to retain before the durable state, so that a member that was briefly away needs no
/// checkpoint. Segments are kept or purged whole.
///
/// Ratis itself counts only entries, whose sizes range from bytes to megabytes.
///
/// @param bytes the most bytes to retain, not counting the open segment
/// @param entries retain no more segments than this many entries need
record LogRetention(long bytes, long entries) {

    private static final long NONE = -1;

    /// Returns the last index that may be purged, or -1.
    ///
    /// @param current the directory of the segments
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

    /// Returns the size of the closed segments that have entries after `index`.
    static long closedBytesAfter(Path current, long index) throws IOException {
        long size = 0;
        for (var segment : SegmentFile.in(current)) {
            size += !segment.isOpen() && segment.end() > index ? size(segment) : 0;
        }
        return size;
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
