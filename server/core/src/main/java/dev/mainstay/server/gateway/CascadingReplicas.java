package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The cascading replicas of a cluster. Raft does not know them: each is a replicated setting
/// `replica.<cluster>.<number>`. The name has the cluster's id, so that a cluster restored from a
/// backup does not inherit them. Thread-safe.
public final class CascadingReplicas {

    private record Merged(Membership raft, Membership registered, Membership all) {}

    private final long cluster;
    private final SettingCache<Membership> registered;

    /// Volatile: written by any reader. A lost update only costs another merge.
    private volatile Merged merged = new Merged(Membership.NONE, Membership.NONE, Membership.NONE);

    public CascadingReplicas(long cluster, Supplier<Store> store) {
        this.cluster = cluster;
        registered = new SettingCache<>(store, this::read);
    }

    /// Returns how the names of the settings begin.
    public String prefix() {
        return "replica." + HexFormat.of().toHexDigits(cluster) + ".";
    }

    private Membership read(ReadView view) {
        return MembershipText.parse(
                view.settings(prefix()).stream()
                        .map(setting -> new String(setting.value(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining()));
    }

    /// Returns the name of the setting that registers a replica.
    public String setting(MemberId replica) {
        return prefix() + HexFormat.of().toHexDigits(replica.number());
    }

    /// Returns the value of the setting that registers a replica.
    public static byte[] value(Member replica, String upstream) {
        var alone =
                new Membership(
                        List.of(), List.of(), List.of(replica), Map.of(replica.id(), upstream));
        return MembershipText.format(alone).getBytes(StandardCharsets.UTF_8);
    }

    public Membership registered() {
        return registered.get();
    }

    /// Returns Raft's members together with the cascading replicas.
    Membership addTo(Membership raft) {
        var now = registered();
        if (now.replicas().isEmpty()) {
            return raft;
        }
        var known = merged;
        if (!known.raft.equals(raft) || !known.registered.equals(now)) {
            known = new Merged(raft, now, raft.with(now));
            merged = known;
        }
        return known.all;
    }

    /// Refuses a new cascading replica whose name or address is taken, or that would be its own
    /// upstream. That can happen when it has the name of a member that was removed.
    static void checkNew(Membership members, Member replica, String upstream)
            throws LogOperationException {
        checkUnused(members, replica);
        var name = replica.id().name();
        if (ancestors(members, upstream).contains(name)) {
            throw new LogOperationException(
                    Kind.ADDRESS_IN_USE,
                    "%s cannot follow %s, which follows a member of that name"
                            .formatted(name, upstream));
        }
    }

    /// Refuses a new node whose id, name or address is taken.
    public static void checkUnused(Membership members, Member replica)
            throws LogOperationException {
        var name = replica.id().name();
        for (var other : members.members()) {
            if (other.id().equals(replica.id())) {
                throw new LogOperationException(
                        Kind.ALREADY_A_MEMBER, replica.id() + " is a member already");
            }
            if (other.id().name().equals(name)
                    || other.grpcAddress().equals(replica.grpcAddress())) {
                throw new LogOperationException(
                        Kind.ADDRESS_IN_USE,
                        "%s has the name or the address of the member %s"
                                .formatted(replica.id(), other.id()));
            }
        }
    }

    /// Returns `upstream`, the name of its own upstream, and so on.
    public static List<String> ancestors(Membership members, String upstream) {
        var names = new ArrayList<String>();
        for (var name = upstream; name != null && !names.contains(name); ) {
            names.add(name);
            name =
                    members.named(name)
                            .map(member -> members.upstreams().get(member.id()))
                            .orElse(null);
        }
        return names;
    }
}
