package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ReplicationThread;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists and changes the group's members, from any node. All methods but [#list] block.
public interface Members {

    /// Returns the voters, the replicas, then the announced members that have not joined (empty
    /// name).
    List<MemberView> list();

    /// Asks every member for its report. A member that does not answer has the role `down`.
    List<MemberReport> collectReports(Duration timeout) throws InterruptedException;

    /// Like [#collectReports(Duration)], for some of the members.
    default List<MemberReport> collectReports(List<Member> members, Duration timeout)
            throws InterruptedException {
        return collectReports(timeout).stream()
                .filter(report -> members.contains(report.member()))
                .toList();
    }

    /// Returns the thread that replicates the log to `member`; null if this node does not lead.
    default @Nullable ReplicationThread replicationThread(MemberId member) {
        return null;
    }

    void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// See [dev.mainstay.consensus.ReplicatedLog#setLeaseMode]. Does not block.
    default void setLeaseMode(LeaseMode mode) {}

    /// Adds one member and then removes one; either may be null. A member that was announced as a
    /// replica becomes a replica, any other a voter.
    void change(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Announces a member that will join with one of these peer URLs, and assigns its number.
    MemberView announce(List<String> peerUrls, boolean isReplica)
            throws LogOperationException, InterruptedException;

    /// Announces a cascading replica that will follow the member `upstream`.
    default MemberView announceCascading(List<String> peerUrls, String upstream)
            throws LogOperationException, InterruptedException {
        throw new LogOperationException(Kind.FAILED, "this cluster has no cascading replicas");
    }

    /// Returns the nodes that pull entries from this node.
    default Collection<Downstream> downstreams() {
        return List.of();
    }

    /// Gives a replica a vote, once it has caught up.
    void promote(long number, Duration timeout) throws LogOperationException, InterruptedException;

    /// Removes a member or forgets an announced one.
    void remove(long number, Duration timeout) throws LogOperationException, InterruptedException;

    /// Publishes this member's client addresses if they have changed. Does nothing while the group
    /// knows it by another Raft address: only [#update] changes that, and a member that has not
    /// applied the update yet must not undo it.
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
    /// @param isDiskFull whether it refuses writes that need space
    record MemberReport(
            Member member,
            String role,
            long term,
            long applied,
            long lag,
            String version,
            boolean isDiskFull) {}
}
