package dev.mainstay.server.site;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.HashMap;
import java.util.List;
import java.util.function.UnaryOperator;

/// Derives the ids that the nodes of a site get when it changes sides. Every node derives the same
/// ids, without asking the others.
///
/// A node deletes its votes when it leaves a Raft group, so it must never use that group's id
/// again. The ids also keep two promotions of one site apart: each founds a group of its own, a
/// node joins only one of them, and so at most one gets a majority.
final class SiteIds {

    /// Odd, so that different numbers have different products.
    private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

    private SiteIds() {}

    /// Turns a standby node's id into its id in the group of `timeline`, and that id back.
    static MemberId promoted(MemberId id, long timeline) {
        return new MemberId(id.name(), id.number() ^ timeline);
    }

    static MemberId demoted(MemberId id) {
        return new MemberId(id.name(), (id.number() + 1) * SCATTER);
    }

    /// Returns a site's nodes under new ids. All of its replicas cascade.
    static Membership rename(Membership site, UnaryOperator<MemberId> rename) {
        UnaryOperator<Member> renamed =
                m ->
                        new Member(
                                rename.apply(m.id()),
                                m.sqlAddress(),
                                m.grpcAddress(),
                                m.raftAddress(),
                                m.httpAddress());
        var upstreams = new HashMap<MemberId, String>();
        // No member is called "*", so such a replica follows any voter.
        site.replicas()
                .forEach(m ->
                        upstreams.put(
                                rename.apply(m.id()), site.upstreams().getOrDefault(m.id(), "*")));
        return new Membership(
                site.voters().stream().map(renamed).toList(),
                List.of(),
                site.replicas().stream().map(renamed).toList(),
                upstreams);
    }
}
