package dev.mainstay.consensus;

import org.jspecify.annotations.Nullable;

/// A member's Raft status. The fields are read one after another, not atomically.
///
/// Every request reads the status, so no field may need a lock. The log's last index is missing for
/// that reason: Ratis guards it with a fair lock, in whose queue appends and heartbeats would wait
/// until each session ahead of them has had a processor.
///
/// @param isReady whether this member leads and has applied an entry of its own term
/// @param leader null when no leader is known
/// @param committed the highest index that this member knows to be committed
/// @param flushed the highest index of this member's own log that is on disk
public record MemberStatus(
        MemberId self,
        Role role,
        long term,
        boolean isReady,
        @Nullable MemberId leader,
        LogIndex committed,
        LogIndex applied,
        LogIndex flushed) {

    /// Returns the status of a member whose log is not running.
    public static MemberStatus stopped(MemberId self, LogPosition durable) {
        var at = durable.index();
        return new MemberStatus(self, Role.STOPPED, durable.term(), false, null, at, at, at);
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }
}
