package dev.mainstay.consensus;

import org.jspecify.annotations.Nullable;

/// A member's Raft status. The fields are read one after another, not atomically.
///
/// @param isReady whether this member leads and has applied an entry of its own term
/// @param leader null when no leader is known
/// @param committed the highest index that this member knows to be committed
/// @param last the highest index in this member's own log
/// @param flushed the highest index of this member's own log that is on disk
public record MemberStatus(
        MemberId self,
        Role role,
        long term,
        boolean isReady,
        @Nullable MemberId leader,
        LogIndex committed,
        LogIndex applied,
        LogIndex last,
        LogIndex flushed) {

    /// Returns the status of a member whose log is not running.
    public static MemberStatus stopped(MemberId self, LogPosition durable) {
        var at = durable.index();
        return new MemberStatus(self, Role.STOPPED, durable.term(), false, null, at, at, at, at);
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
