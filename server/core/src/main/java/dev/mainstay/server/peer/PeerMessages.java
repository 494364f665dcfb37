package dev.mainstay.server.peer;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;

/// Converts members to and from their protobuf messages.
final class PeerMessages {

    private PeerMessages() {}

    static PeerMember member(Member member) {
        return PeerMember.newBuilder()
                .setId(member.id().toString())
                .setSqlAddress(member.sqlAddress())
                .setGrpcAddress(member.grpcAddress())
                .setRaftAddress(member.raftAddress())
                .setHttpAddress(member.httpAddress())
                .build();
    }

    static Member member(PeerMember message) {
        return new Member(
                MemberId.parse(message.getId()),
                message.getSqlAddress(),
                message.getGrpcAddress(),
                message.getRaftAddress(),
                message.getHttpAddress());
    }
}
