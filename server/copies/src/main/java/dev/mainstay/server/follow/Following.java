package dev.mainstay.server.follow;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Whom a node follows, as stored in its [FollowFile].
///
/// @param upstream for a cascading replica, the name of the member that it should follow; null on a
///   standby cluster
/// @param primary the last known members of the cluster that commits the entries
/// @param sources for a standby, where the operator said that its primary is: gRPC addresses, or
///   the URL of an archive
/// @param site for a standby, the nodes of its own cluster
/// @param removed the nodes that were removed from `site`
/// @param isRegistered whether a cascading replica has seen itself among the members
/// @param isReplaceable whether the operator has pointed this node at a primary, and the node has
///   not followed it yet. Its state is then replaced if the primary's history is another
public record Following(
        @Nullable String upstream,
        Membership primary,
        List<String> sources,
        Membership site,
        Set<MemberId> removed,
        boolean isRegistered,
        boolean isReplaceable) {

    public Following {
        sources = List.copyOf(sources);
        removed = Set.copyOf(removed);
    }

    public static Following cascading(String upstream, Membership primary) {
        return new Following(upstream, primary, List.of(), Membership.NONE, Set.of(), false, false);
    }

    public static Following standby(List<String> sources, Membership site) {
        return new Following(null, Membership.NONE, sources, site, Set.of(), false, false);
    }

    public boolean isStandby() {
        return upstream == null;
    }

    Following withPrimary(Membership members) {
        return new Following(
                upstream, members, sources, site, removed, isRegistered, isReplaceable);
    }

    /// Returns this standby with what a fellow node knows of the primary.
    Following withPrimaryOf(Following fellow) {
        return new Following(
                upstream,
                fellow.primary,
                fellow.sources,
                site,
                removed,
                isRegistered,
                isReplaceable || !fellow.sources.equals(sources));
    }

    public boolean followsArchive() {
        return sources.stream().anyMatch(ArchiveSource::isArchive);
    }

    Following registered() {
        return new Following(upstream, primary, sources, site, removed, true, isReplaceable);
    }

    Following settled() {
        return new Following(upstream, primary, sources, site, removed, isRegistered, false);
    }

    /// Returns a standby that follows another primary, whatever that primary's history is.
    public Following pointedAt(List<String> others) {
        return new Following(null, Membership.NONE, others, site, removed, false, true);
    }

    /// Returns a standby that also knows these nodes and removals. Two nodes that exchange what
    /// they know end up with the same site, in whatever order they do so.
    public Following withNodes(Membership nodes, Set<MemberId> gone) {
        var all = new HashSet<>(removed);
        all.addAll(gone);
        return new Following(
                upstream,
                primary,
                sources,
                site.with(nodes).without(all::contains),
                all,
                isRegistered,
                isReplaceable);
    }

    public String text() {
        var lines = new ArrayList<String>();
        lines.add(upstream == null ? "standby " : "upstream " + upstream);
        MembershipText.format(primary).lines().forEach(line -> lines.add("primary " + line));
        sources.forEach(source -> lines.add("source " + source));
        MembershipText.format(site).lines().forEach(line -> lines.add("site " + line));
        removed.forEach(id -> lines.add("removed " + id));
        lines.add("registered " + isRegistered);
        lines.add("replaceable " + isReplaceable);
        return String.join("\n", lines) + "\n";
    }

    /// @throws IllegalArgumentException if the text is damaged
    public static Following parse(String text) {
        var upstream = values(text, "upstream");
        if (values(text, "replaceable").isEmpty()) {
            throw new IllegalArgumentException("the text is cut off");
        }
        return new Following(
                upstream.isEmpty() ? null : upstream.getFirst(),
                MembershipText.parse(String.join("\n", values(text, "primary"))),
                values(text, "source"),
                MembershipText.parse(String.join("\n", values(text, "site"))),
                values(text, "removed").stream().map(MemberId::parse).collect(Collectors.toSet()),
                values(text, "registered").contains("true"),
                values(text, "replaceable").contains("true"));
    }

    private static List<String> values(String text, String key) {
        return text.lines()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length() + 1))
                .toList();
    }
}
