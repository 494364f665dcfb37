package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.RecentTimes;

/// The latencies of the recent commits of this node's SQL sessions. Any thread.
public final class CommitTimes {

    /// From the proposal until this node had applied the commit.
    public final RecentTimes commit = new RecentTimes();

    /// The additional wait for synchronous standbys.
    public final RecentTimes extraSync = new RecentTimes();
}
