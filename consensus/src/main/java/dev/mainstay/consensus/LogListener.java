package dev.mainstay.consensus;

import org.jspecify.annotations.Nullable;

/// Receives a member's Raft events. Calls come from several threads, some of which hold the log's
/// lock. An implementation must not block or call the log; it hands the event to a thread of its
/// own.
public interface LogListener {

    /// Reports a new leader, or null if there is none. The same leader may be reported twice.
    void leaderChanged(@Nullable MemberId leader, long term);

    /// Reports that this member leads `term` and has applied the first entry of that term.
    void leadershipReady(long term);

    /// Reports that this member is no longer the leader.
    void leadershipLost();

    void membershipChanged(Membership membership);

    /// Reports that this member is not, or no longer, part of the group.
    void removed();

    /// Reports a fatal error. The process must exit, with `reason` as its last log line.
    void failed(String reason, @Nullable Throwable cause);
}
