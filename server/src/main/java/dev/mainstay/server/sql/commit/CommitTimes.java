package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.RecentTimes;

/// How long the last commits of this node's SQL sessions have taken. Any thread.
public final class CommitTimes {

    /// From the proposal until this node showed them.
    public final RecentTimes commit = new RecentTimes();

    /// What some of them waited after that, for more members than the majority.
    public final RecentTimes extraSync = new RecentTimes();
}
