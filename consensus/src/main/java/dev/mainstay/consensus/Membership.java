package dev.mainstay.consensus;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The configuration of a group. During a change (joint consensus), `previous` holds the old voters
/// and every decision needs a majority of both sets; otherwise `previous` is empty.
///
/// @param replicas non-voting members, like etcd's learners: they hold all data, count for no
///   majority and never lead. A replica that is being removed is still listed
public record Membership(List<Member> voters, List<Member> previous, List<Member> replicas) {

    public static final Membership NONE = new Membership(List.of(), List.of());

    public Membership {
        voters = List.copyOf(voters);
        previous = List.copyOf(previous);
        replicas = List.copyOf(replicas);
    }

    /// Creates a configuration without replicas.
    public Membership(List<Member> voters, List<Member> previous) {
        this(voters, previous, List.of());
    }

    public Optional<Member> find(MemberId id) {
        return Stream.of(voters, previous, replicas)
                .flatMap(List::stream)
                .filter(member -> member.id().equals(id))
                .findFirst();
    }

    /// The voters, then the replicas.
    public List<Member> members() {
        return Stream.concat(voters.stream(), replicas.stream()).toList();
    }

    public boolean isReplica(MemberId id) {
        return replicas.stream().anyMatch(member -> member.id().equals(id));
    }

    public boolean isChanging() {
        return !previous.isEmpty();
    }
}
