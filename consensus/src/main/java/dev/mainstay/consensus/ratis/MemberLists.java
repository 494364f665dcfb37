package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Arguments;
import org.apache.ratis.protocol.SetConfigurationRequest.Mode;
import org.jspecify.annotations.Nullable;

/// Queries and edits the lists of voters and replicas as Ratis peers, and submits new
/// configurations to the leader.
final class MemberLists {

    private MemberLists() {}

    static boolean isAnyPreferred(List<RaftPeer> peers) {
        return peers.stream().anyMatch(peer -> peer.getPriority() != 0);
    }

    static List<RaftPeer> preferring(RaftPeerId leader, List<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> peer.getId().equals(leader) ? withPriority(peer, 1) : peer)
                .toList();
    }

    static RaftPeer withPriority(RaftPeer peer, int priority) {
        return RaftPeer.newBuilder(peer).setPriority(priority).build();
    }

    static List<RaftPeer> next(
            List<RaftPeer> present, @Nullable Member add, @Nullable MemberId remove)
            throws LogOperationException {
        var next = new ArrayList<RaftPeer>();
        // This also resets a priority left by an interrupted address change.
        present.forEach(peer -> next.add(withPriority(peer, 0)));
        if (add != null
                && !add.id().equals(remove)
                && next.stream()
                        .anyMatch(peer -> peer.getId().equals(RatisTypes.peerId(add.id())))) {
            throw alreadyThere(add);
        }
        if (remove != null
                && !next.removeIf(peer -> peer.getId().equals(RatisTypes.peerId(remove)))) {
            throw new LogOperationException(
                    Kind.NO_SUCH_MEMBER, remove + " is no voter of the group");
        }
        if (add != null) {
            next.add(RatisTypes.peer(add));
        }
        if (next.isEmpty()) {
            throw new LogOperationException(Kind.FAILED, "the last voter cannot be removed");
        }
        return next;
    }

    static List<RaftPeer> with(List<RaftPeer> peers, RaftPeer another) {
        return Stream.concat(peers.stream(), Stream.of(another)).toList();
    }

    static List<RaftPeer> without(List<RaftPeer> peers, RaftPeerId gone) {
        return peers.stream().filter(peer -> !peer.getId().equals(gone)).toList();
    }

    static boolean isVoter(RatisServer server, MemberId member) {
        var id = RatisTypes.peerId(member);
        return server.voters().stream().anyMatch(voter -> voter.getId().equals(id));
    }

    static boolean isReplica(RatisServer server, MemberId member) {
        var id = RatisTypes.peerId(member);
        return server.replicas().stream().anyMatch(replica -> replica.getId().equals(id));
    }

    /// Refuses an address that another member has. The process there responds only under its own
    /// id, so the new member would be unreachable.
    static void requireOwnAddress(RatisServer server, Member add, @Nullable MemberId remove)
            throws LogOperationException {
        var members = new ArrayList<>(server.voters());
        members.addAll(server.replicas());
        for (var voter : members) {
            var id = RatisTypes.memberId(voter.getId());
            if (voter.getAddress().equals(add.raftAddress())
                    && !id.equals(add.id())
                    && !id.equals(remove)) {
                throw new LogOperationException(
                        Kind.ADDRESS_IN_USE,
                        "the address %s of %s is that of the member %s: remove that one first, or"
                                        .formatted(add.raftAddress(), add.id(), id)
                                + " correct advertise.host");
            }
        }
    }

    static LogOperationException alreadyThere(Member member) {
        return new LogOperationException(
                Kind.ALREADY_A_MEMBER, member.id() + " is a member already");
    }

    /// Sets the voters, and removes any new voter from the replicas.
    static void set(
            RatisServer server, List<RaftPeer> present, List<RaftPeer> next, Duration timeout)
            throws LogOperationException, InterruptedException {
        var replicas = server.replicas().stream().filter(peer -> !next.contains(peer)).toList();
        set(server, present, next, replicas, timeout);
    }

    static void set(
            RatisServer server,
            List<RaftPeer> present,
            List<RaftPeer> next,
            List<RaftPeer> replicas,
            Duration timeout)
            throws LogOperationException, InterruptedException {
        var arguments =
                Arguments.newBuilder()
                        .setMode(Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(present)
                        .setListenersInCurrentConf(server.replicas())
                        .setServersInNewConf(next)
                        .setListenersInNewConf(replicas)
                        .build();
        AdminRequests.await(
                () ->
                        server.server()
                                .setConfigurationAsync(
                                        new SetConfigurationRequest(
                                                server.client,
                                                server.peerId,
                                                server.groupId,
                                                AdminRequests.nextCall(),
                                                arguments)),
                timeout);
    }
}
