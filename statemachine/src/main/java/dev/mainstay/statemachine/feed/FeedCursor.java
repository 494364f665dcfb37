package dev.mainstay.statemachine.feed;

import java.util.List;

/// One reader's position in a [Feed]. For one thread at a time.
public interface FeedCursor extends AutoCloseable {

    /// Returns the next whole revisions: about `bytesMax` bytes and at least one revision, or none
    /// if the cursor is up to date. Unless [#isInMemory] is true, this reads the disk and needs a
    /// thread that may block.
    ///
    /// @throws CompactedException if the KV floor has passed the cursor, which is then unusable
    List<RevisionChanges> next(long bytesMax) throws CompactedException;

    /// Returns whether [#next] can be served from memory now.
    boolean isInMemory();

    /// Returns the next revision to be read.
    long nextRevision();

    /// Closes the cursor. While it is open, the feed keeps its unread changes in memory as far as
    /// they fit.
    @Override
    void close();
}
