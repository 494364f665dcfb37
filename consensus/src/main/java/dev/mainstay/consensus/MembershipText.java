package dev.mainstay.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/// Writes and reads a [Membership] as text: one line for each member, with its role, its id, its
/// four addresses and, for a cascading replica, its upstream.
public final class MembershipText {

    private static final int WORDS = 6;

    private MembershipText() {}

    public static String format(Membership membership) {
        var text = new StringBuilder();
        membership.voters().forEach(member -> text.append(line("voter", member, null)));
        membership.previous().forEach(member -> text.append(line("previous", member, null)));
        for (var member : membership.replicas()) {
            text.append(line("replica", member, membership.upstreams().get(member.id())));
        }
        return text.toString();
    }

    private static String line(String role, Member member, @Nullable String upstream) {
        return "%s %s %s %s %s %s%s\n"
                .formatted(
                        role,
                        member.id(),
                        member.sqlAddress(),
                        member.grpcAddress(),
                        member.raftAddress(),
                        member.httpAddress(),
                        upstream == null ? "" : " " + upstream);
    }

    /// @throws IllegalArgumentException if the text is no membership
    public static Membership parse(String text) {
        var voters = new ArrayList<Member>();
        var previous = new ArrayList<Member>();
        var replicas = new ArrayList<Member>();
        var upstreams = new HashMap<MemberId, String>();
        for (var line : text.lines().toList()) {
            var words = line.split(" ", -1);
            if (words.length < WORDS) {
                throw new IllegalArgumentException("not a member: " + line);
            }
            var member =
                    new Member(MemberId.parse(words[1]), words[2], words[3], words[4], words[5]);
            switch (words[0]) {
                case "voter" -> voters.add(member);
                case "previous" -> previous.add(member);
                case "replica" -> replicas.add(member);
                default -> throw new IllegalArgumentException("not a role: " + line);
            }
            if (words.length > WORDS) {
                upstreams.put(member.id(), words[WORDS]);
            }
        }
        return new Membership(voters, previous, replicas, upstreams);
    }
}
