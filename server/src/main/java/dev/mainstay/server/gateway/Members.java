package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ReplicationThread;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The group's members, and changes to them, from any node. All methods but [#list] block.
public interface Members {

    /// Voters, replicas, then members that were announced and have not joined yet (empty name).
    List<MemberView> list();

    /// What the other members say of themselves now; those that do not answer are `down`.
    List<MemberReport> ask(Duration timeout) throws InterruptedException;

    /// What sends this node's log to `member`; null if this node does not lead.
    default @Nullable ReplicationThread feeder(MemberId member) {
        return null;
    }

    void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Adds one and then removes one; either may be null. What was announced as a replica becomes
    /// one, anybody else a voter.
    void change(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Announces a member that will join with one of these peer URLs; returns its number.
    MemberView announce(List<String> peerUrls, boolean isReplica)
            throws LogOperationException, InterruptedException;

    /// Gives a replica a vote, once it has caught up.
    void promote(long number, Duration timeout) throws LogOperationException, InterruptedException;

    /// Removes a member or forgets an announced one.
    void remove(long number, Duration timeout) throws LogOperationException, InterruptedException;

    /// Tells the group where clients and members reach this one now, if that has changed. Only once
    /// this member knows itself by its present Raft address: that is for [#update] to change, and
    /// must not be set back by one that has not heard of it yet.
    void publish(Member own) throws LogOperationException, InterruptedException;

    /// Changes the peer URLs of a voter (its Raft address) or of an announced member.
    void update(long number, List<String> peerUrls)
            throws LogOperationException, InterruptedException;

    /// @param number etcd's member id
    /// @param name empty for a member that has not joined yet
    /// @param member null for a member that has not joined yet
    /// @param isReplica whether it has no vote, or will have none
    record MemberView(
            long number,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            @Nullable Member member,
            boolean isReplica) {}

    /// @param role leader, follower, replica, candidate, joining or down
    /// @param lag entries behind the leader's committed index
    /// @param isDiskFull whether it takes no writes that need space
    record MemberReport(
            Member member,
            String role,
            long term,
            long applied,
            long lag,
            String version,
            boolean isDiskFull) {}
}
