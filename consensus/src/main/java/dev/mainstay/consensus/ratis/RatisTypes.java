package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Converts between our types and Ratis' types.
///
/// A Ratis peer carries all of a member's addresses, so the configuration is enough to reach every
/// port. Its address is the Raft port, its client address gRPC, its admin address HTTP, and its
/// data stream address SQL (Ratis' own data streams are off).
final class RatisTypes {

    /// Caches parsed ids, which every response to a client needs. A group only ever has a handful
    /// of members.
    private static final ConcurrentHashMap<RaftPeerId, MemberId> MEMBER_IDS =
            new ConcurrentHashMap<>();

    private RatisTypes() {}

    static RaftPeer peer(Member member) {
        return RaftPeer.newBuilder()
                .setId(peerId(member.id()))
                .setAddress(member.raftAddress())
                .setClientAddress(member.grpcAddress())
                .setAdminAddress(member.httpAddress())
                .setDataStreamAddress(member.sqlAddress())
                .build();
    }

    /// Converts a membership to the peers that a Ratis server starts with.
    static List<RaftPeer> peers(Membership members) {
        return Stream.concat(
                        members.voters().stream().map(RatisTypes::peer),
                        members.replicas().stream()
                                .map(replica ->
                                        RaftPeer.newBuilder(peer(replica))
                                                .setStartupRole(RaftPeerRole.LISTENER)
                                                .build()))
                .toList();
    }

    static RaftPeerId peerId(MemberId id) {
        return RaftPeerId.valueOf(id.toString());
    }

    static MemberId memberId(RaftPeerId id) {
        return MEMBER_IDS.computeIfAbsent(id, known -> MemberId.parse(known.toString()));
    }

    static Member member(RaftPeer peer) {
        return new Member(
                memberId(peer.getId()),
                text(peer.getDataStreamAddress()),
                text(peer.getClientAddress()),
                text(peer.getAddress()),
                text(peer.getAdminAddress()));
    }

    static Member member(RaftPeerProto peer) {
        return new Member(
                MemberId.parse(peer.getId().toStringUtf8()),
                peer.getDataStreamAddress(),
                peer.getClientAddress(),
                peer.getAddress(),
                peer.getAdminAddress());
    }

    static Membership membership(RaftConfiguration configuration) {
        var voters = members(configuration.getCurrentPeers());
        return new Membership(
                voters,
                members(configuration.getPreviousPeers()),
                replicas(voters, members(configuration.getAllPeers(RaftPeerRole.LISTENER))));
    }

    static Membership membership(RaftConfigurationProto configuration) {
        var voters = configuration.getPeersList().stream().map(RatisTypes::member).toList();
        var listeners =
                Stream.concat(
                                configuration.getListenersList().stream(),
                                configuration.getOldListenersList().stream())
                        .map(RatisTypes::member)
                        .toList();
        return new Membership(
                voters,
                configuration.getOldPeersList().stream().map(RatisTypes::member).toList(),
                replicas(voters, listeners));
    }

    /// Returns the listeners that are not voters, since a replica under promotion is both. During
    /// an address change the new addresses come first, and win.
    private static List<Member> replicas(List<Member> voters, List<Member> listeners) {
        if (listeners.isEmpty()) {
            return listeners;
        }
        var replicas = new LinkedHashMap<MemberId, Member>();
        listeners.forEach(listener -> replicas.putIfAbsent(listener.id(), listener));
        voters.forEach(voter -> replicas.remove(voter.id()));
        return List.copyOf(replicas.values());
    }

    static TermIndex termIndex(LogPosition at) {
        return TermIndex.valueOf(at.term(), at.index().value());
    }

    /// Converts an index. Ratis uses -1, and sometimes lower numbers, for "none".
    static LogIndex index(long index) {
        return index < 0 ? LogIndex.NONE : new LogIndex(index);
    }

    private static List<Member> members(Collection<RaftPeer> peers) {
        return peers.stream().map(RatisTypes::member).toList();
    }

    private static String text(@Nullable String address) {
        return address == null ? "" : address;
    }
}
