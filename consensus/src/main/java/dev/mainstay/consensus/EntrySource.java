package dev.mainstay.consensus;

import java.io.IOException;
import java.util.List;

/// The stream of a cluster's committed log entries. A source keeps no state for its readers. A
/// reader resumes by naming the last index that it has, at this source or at any other source of
/// the same cluster, because a committed entry is the same everywhere.
public interface EntrySource {
    /// Returns the entries that follow `after`, without a gap, or an empty list if this source has
    /// none yet. The list ends with the entry that reaches `bytesMax`. May block for a disk or a
    /// network, but does not wait for new entries. Any thread.
    ///
    /// @throws EntriesGoneException if this source no longer has the entry that follows `after`
    List<CommittedEntry> readAfter(LogIndex after, int bytesMax) throws IOException;
}
