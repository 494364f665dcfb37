package dev.mainstay.sql.function.cluster;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.Cluster.Node;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that inspect and change the cluster's membership, and compare the members' data.
public final class MemberFunctions {

    private static final Duration ANSWERS = Duration.ofSeconds(10);

    private MemberFunctions() {}

    public static void register(Builtins builtins) {
        builtins.many("ha_add_member", MemberFunctions::add)
                .one("ha_promote_member", MemberFunctions::promote)
                .one("ha_remove_member", MemberFunctions::remove)
                .two("ha_replace_member", MemberFunctions::replace)
                .many("ha_alter_node", MemberFunctions::alter)
                .zero("pg_reload_conf", _ -> true)
                .one("ha_can_fail", (call, name) -> canFail(call, String.valueOf(name)))
                .rows("ha_verify_replicas", (call, _) -> verify(call));
    }

    static Cluster cluster(CallSite call) {
        return call.env().engine().cluster();
    }

    /// Called before the change, because a change that times out may still take effect.
    static void audit(CallSite call, String function, String detail) {
        call.env().session().retries().beforeLastingEffect();
        call.env().session().auditLog().record(function, detail);
    }

    private static Node member(CallSite call, String name) {
        return cluster(call).nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ObjectErrors.noMember(name));
    }

    /// Adds a member. A voter starts to vote as soon as it has caught up, with no further step. A
    /// replica does not vote until it is promoted.
    private static @Nullable Object add(CallSite call, @Nullable Object[] arguments) {
        if (arguments[0] == null || arguments[1] == null) {
            return null;
        }
        var role = String.valueOf(arguments[1]);
        if (role.equals("witness")) {
            throw SqlException.unsupported("a member that votes and holds no data");
        }
        if (!role.equals("voter") && !role.equals("replica")) {
            throw SqlErrors.invalidParameter("invalid role of a member: \"" + role + "\"")
                    .withHint("It is \"voter\" or \"replica\".");
        }
        var address = String.valueOf(arguments[0]);
        var upstream = (String) arguments[2];
        if (upstream != null && role.equals("voter")) {
            throw SqlErrors.invalidParameter("a voter cannot have an upstream")
                    .withHint("Add role => 'replica'.");
        }
        audit(call, "ha.add_member", address);
        return start(
                upstream == null
                        ? cluster(call).announce(address, role.equals("replica"))
                        : cluster(call).announceCascading(address, upstream));
    }

    private static String start(String join) {
        return "mainstay server --config FILE --join " + join;
    }

    private static Object promote(CallSite call, @Nullable Object name) {
        var node = member(call, String.valueOf(name));
        if (node.votes()) {
            throw SqlErrors.wrongState("member \"" + node.name() + "\" is a voter already");
        }
        audit(call, "ha.promote_member", node.name());
        cluster(call).promote(node.name());
        return "";
    }

    private static Object remove(CallSite call, @Nullable Object name) {
        var given = String.valueOf(name);
        var cluster = cluster(call);
        var member = cluster.announced().contains(given) ? given : member(call, given).name();
        audit(call, "ha.remove_member", member);
        cluster.remove(member);
        return "";
    }

    private static Object replace(CallSite call, @Nullable Object name, @Nullable Object address) {
        if (name == null) {
            throw SqlErrors.nullNotAllowed("the name of a member must not be null");
        }
        audit(call, "ha.replace_member", address == null ? name.toString() : name + " " + address);
        return start(cluster(call).replace(name.toString(), (String) address));
    }

    private static Object alter(CallSite call, @Nullable Object[] arguments) {
        if (!(arguments[0] instanceof String name && arguments[1] instanceof String setting)) {
            throw SqlErrors.nullNotAllowed(
                    "the names of a member and of a setting must not be null");
        }
        call.env().session().memberSettings().set(name, setting, (String) arguments[2]);
        return "";
    }

    /// Returns true if the members that respond now would still be a majority without this one.
    private static boolean canFail(CallSite call, String name) {
        if (!member(call, name).votes()) {
            return true;
        }
        var nodes = cluster(call).nodes().stream().filter(Node::votes).toList();
        long left =
                nodes.stream()
                        .filter(cluster(call)::isReliable)
                        .filter(n -> !n.name().equals(name))
                        .count();
        return left > nodes.size() / 2;
    }

    private static Iterator<@Nullable Object> verify(CallSite call) {
        var types =
                List.of(
                        Types.get(Oids.TEXT),
                        Types.get(Oids.INT8),
                        Types.get(Oids.TEXT),
                        Types.get(Oids.BOOL));
        var rows = new ArrayList<@Nullable Object>();
        for (var replica : cluster(call).verify(ANSWERS)) {
            @Nullable Object[] fields = {
                replica.member(), replica.index(), replica.digest(), replica.isSame()
            };
            rows.add(new PgRecord(Oids.RECORD, types, fields));
        }
        return rows.iterator();
    }
}
