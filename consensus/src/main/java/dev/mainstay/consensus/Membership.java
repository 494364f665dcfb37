package dev.mainstay.consensus;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The configuration of a group. During a change (joint consensus), `previous` holds the old voters
/// and every decision needs a majority of both sets; otherwise `previous` is empty.
///
/// @param replicas non-voting members, like etcd's learners: they hold all data, count for no
///   majority and never lead. A replica that is being removed is still listed
/// @param upstreams the replicas that cascade, each with the name of the member that it should
///   follow. They are no part of Raft's configuration
public record Membership(
        List<Member> voters,
        List<Member> previous,
        List<Member> replicas,
        Map<MemberId, String> upstreams) {

    public static final Membership NONE = new Membership(List.of(), List.of());

    public Membership {
        voters = List.copyOf(voters);
        previous = List.copyOf(previous);
        replicas = List.copyOf(replicas);
        upstreams = Map.copyOf(upstreams);
    }

    /// Creates a configuration without cascading replicas.
    public Membership(List<Member> voters, List<Member> previous, List<Member> replicas) {
        this(voters, previous, replicas, Map.of());
    }

    /// Creates a configuration without replicas.
    public Membership(List<Member> voters, List<Member> previous) {
        this(voters, previous, List.of());
    }

    public Optional<Member> find(MemberId id) {
        for (var list : List.of(voters, previous, replicas)) {
            for (var member : list) {
                if (member.id().equals(id)) {
                    return Optional.of(member);
                }
            }
        }
        return Optional.empty();
    }

    /// The voters, then the replicas.
    public List<Member> members() {
        return Stream.concat(voters.stream(), replicas.stream()).toList();
    }

    public boolean isReplica(MemberId id) {
        return !replicas.isEmpty() && replicas.stream().anyMatch(member -> member.id().equals(id));
    }

    public boolean isCascading(MemberId id) {
        return upstreams.containsKey(id);
    }

    public Optional<Member> named(String name) {
        return members().stream().filter(member -> member.id().name().equals(name)).findFirst();
    }

    /// Returns this membership with the members of `others` that it lacks.
    public Membership with(Membership others) {
        var named = new HashMap<>(others.upstreams);
        named.putAll(upstreams);
        return new Membership(
                union(voters, others.voters), previous, union(replicas, others.replicas), named);
    }

    private List<Member> union(List<Member> own, List<Member> others) {
        return Stream.concat(own.stream(), others.stream().filter(m -> find(m.id()).isEmpty()))
                .toList();
    }

    /// Returns this membership without the members whose ids match.
    public Membership without(Predicate<MemberId> isGone) {
        Predicate<Member> stays = member -> !isGone.test(member.id());
        var named = new HashMap<>(upstreams);
        named.keySet().removeIf(isGone);
        return new Membership(
                voters.stream().filter(stays).toList(),
                previous.stream().filter(stays).toList(),
                replicas.stream().filter(stays).toList(),
                named);
    }

    public boolean isChanging() {
        return !previous.isEmpty();
    }
}
