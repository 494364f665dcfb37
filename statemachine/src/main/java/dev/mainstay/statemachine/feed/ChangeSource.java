package dev.mainstay.statemachine.feed;

import java.util.List;

/// Supplies the changes that a feed no longer has in memory. Thread-safe.
public interface ChangeSource {

    /// Returns whole revisions from `from` up to at most `to`, in order: about `bytesMax` bytes,
    /// and at least one revision.
    ///
    /// @throws CompactedException if `from` is below the KV floor
    List<RevisionChanges> read(long from, long to, long bytesMax) throws CompactedException;
}
