package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.store.TransferMonitor;
import java.io.IOException;

/// A segment in a [Lineage], with the timeline that holds it.
///
/// @param end the last position that belongs to the lineage. It is before the end of `file` if a
///   later timeline forks within the segment
public record StoredSegment(ArchiveFolder timeline, LogSegment file, LogPoint end) {

    public boolean isCut() {
        return !end.equals(file.end());
    }

    /// Returns the file's name within the archive.
    public String path() {
        return timeline.path(file.name());
    }

    public String url() {
        return timeline.files().url(path());
    }

    public SegmentContent read(TransferMonitor monitor) throws IOException {
        return timeline.read(file, monitor);
    }
}
