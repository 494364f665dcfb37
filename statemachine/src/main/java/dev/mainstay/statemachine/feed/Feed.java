package dev.mainstay.statemachine.feed;

/// The stream of committed changes on this member, in revision order. The newest come from memory,
/// older ones from the store. The feed outlives a store that is replaced by a checkpoint.
public interface Feed {

    /// Is called on the apply thread after each publication, even if the newest revision is
    /// unchanged. Must not block.
    interface Listener {
        void published(long newestRevision);
    }

    void subscribe(Listener listener);

    void unsubscribe(Listener listener);

    /// The newest published revision.
    long newest();

    /// Opens a cursor at revision `from`, which is at least 1 and may be in the future.
    FeedCursor open(long from);
}
