package dev.mainstay.server.follow;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.gateway.CascadingReplicas;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the nodes that a node may follow, best first.
///
/// The lists of all nodes together have no cycle. A cascading replica lists only its named
/// ancestors and Raft members. A standby node lists only the nodes of its site that sort before it,
/// and then the primary's. So the first standby node that runs is the only one to cross the sites.
final class UpstreamOrder {

    /// Stands for the node at an address that the operator gave.
    private static final MemberId ANY = new MemberId("primary", 0);

    /// @param isOutside whether a standby node would cross the sites
    record Candidate(Member member, boolean isOutside) {

        static Candidate inside(Member member) {
            return new Candidate(member, false);
        }

        boolean isArchive() {
            return ArchiveSource.isArchive(member.grpcAddress());
        }

        /// Returns whether an answer comes from this node, and not from another at its address.
        boolean matches(SourceState answer) {
            return isOutside || member.id().equals(answer.id());
        }
    }

    private UpstreamOrder() {}

    /// @param leader the leader of the cluster that commits the entries
    static List<Candidate> of(Following following, MemberId self, @Nullable MemberId leader) {
        var upstream = following.upstream();
        return upstream == null
                ? ofStandby(following, self, leader)
                : ofCascading(following.primary(), upstream, self, leader);
    }

    private static List<Candidate> ofCascading(
            Membership members, String upstream, MemberId self, @Nullable MemberId leader) {
        var ancestors = CascadingReplicas.ancestors(members, upstream);
        var named =
                ancestors.contains(self.name())
                        ? Stream.<Member>empty()
                        : ancestors.stream().flatMap(name -> members.named(name).stream());
        // Only the named upstream itself is followed while it leads.
        var preferred =
                named.filter(member ->
                        member.id().name().equals(upstream) || !member.id().equals(leader));
        return Stream.concat(preferred, raftMembers(members, leader))
                .distinct()
                .map(Candidate::inside)
                .toList();
    }

    /// Returns Raft's members, the leader last.
    private static Stream<Member> raftMembers(Membership members, @Nullable MemberId leader) {
        return members.without(members::isCascading).members().stream()
                .sorted(Comparator.comparing(member -> member.id().equals(leader)));
    }

    private static List<Candidate> ofStandby(
            Following following, MemberId self, @Nullable MemberId leader) {
        var site = following.site();
        boolean isVoter = site.find(self).isPresent() && !site.isReplica(self);
        var named = site.upstreams().get(self);
        var inside =
                site.voters().stream()
                        .filter(voter ->
                                !isVoter || voter.id().toString().compareTo(self.toString()) < 0)
                        .sorted(
                                Comparator.comparing(
                                                (Member voter) -> !voter.id().name().equals(named))
                                        .thenComparing(voter -> voter.id().toString()))
                        .map(Candidate::inside);
        var learned = raftMembers(following.primary(), leader).map(Member::grpcAddress).toList();
        // An address that the primary does not know, such as a tunnel's, comes first.
        var given = following.sources().stream().filter(source -> !learned.contains(source));
        var outside =
                Stream.concat(given, learned.stream())
                        .map(address -> new Candidate(new Member(ANY, "", address, "", ""), true));
        return Stream.concat(inside, outside).toList();
    }
}
