package dev.mainstay.client;

import java.util.List;
import java.util.Locale;

/// A member of the cluster, as the responding node knows it.
///
/// @param name the name that [Admin#removeMember] and [Admin#transferLeadership(String)] take
/// @param id the member id in etcd's API
/// @param term the member's Raft term
/// @param applied the log index that the member has applied
/// @param lag the number of log entries by which the member trails the leader's commit index
/// @param sqlAddress `host:port`, like the other addresses
/// @param isPending true if the member has been announced but has not joined yet
/// @param version the member's software version
public record Member(
        String name,
        long id,
        Role role,
        long term,
        long applied,
        long lag,
        String sqlAddress,
        String grpcAddress,
        String raftAddress,
        String httpAddress,
        boolean isPending,
        String version) {

    public enum Role {
        LEADER,
        FOLLOWER,
        /// A member that receives the log but does not vote.
        REPLICA,
        CANDIDATE,
        /// The member did not respond.
        DOWN,
        /// A role that this client does not know, such as that of a joining member.
        OTHER
    }

    static List<Member> of(List<dev.mainstay.client.proto.MemberStatus> wire) {
        return wire.stream().map(Member::of).toList();
    }

    private static Member of(dev.mainstay.client.proto.MemberStatus wire) {
        return new Member(
                wire.getName(),
                wire.getId(),
                role(wire.getRole()),
                wire.getTerm(),
                wire.getApplied(),
                wire.getLag(),
                wire.getSqlAddress(),
                wire.getGrpcAddress(),
                wire.getRaftAddress(),
                wire.getHttpAddress(),
                wire.getPending(),
                wire.getVersion());
    }

    private static Role role(String wire) {
        return switch (wire.toLowerCase(Locale.ROOT)) {
            case "leader" -> Role.LEADER;
            case "follower" -> Role.FOLLOWER;
            case "replica" -> Role.REPLICA;
            case "candidate" -> Role.CANDIDATE;
            case "down" -> Role.DOWN;
            default -> Role.OTHER;
        };
    }
}
