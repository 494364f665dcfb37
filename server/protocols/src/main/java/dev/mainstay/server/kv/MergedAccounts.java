package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.SqlUsers.SqlUser;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges the accounts stored for the etcd API with SQL's roles.
///
/// Every SQL role that may log in with a password is an etcd user with that password, and
/// superusers have the role root. The setting adds what users may do in this API. A user that was
/// added under a name that SQL did not know is this API's alone: it has no SQL role, and a later
/// role of that name is another account. A user that has a role and a password of its own keeps
/// that password until the role's is changed.
///
/// @param stored the accounts in the setting
record MergedAccounts(Accounts stored, Map<String, SqlUser> sql) {

    /// Returns the SQL role that is the same account as the user of this name, if there is one.
    @Nullable SqlUser roleOf(String name) {
        var user = stored.users().get(name);
        return user != null && RoleLink.of(user) == null ? null : sql.get(name);
    }

    /// Returns the merged accounts that the API shows and checks against.
    Accounts accounts() {
        var users = new TreeMap<String, User>();
        sql.forEach((name, role) -> {
            if (role.canLogin() && !role.secret().isEmpty()) {
                var user = User.newBuilder().setName(ByteString.copyFromUtf8(name));
                users.put(name, withSecret(user.build(), role));
            }
        });
        stored.users()
                .forEach((name, user) -> {
                    var joint = joint(name, user);
                    if (joint != null) {
                        users.put(name, joint);
                    }
                });
        return with(stored, users);
    }

    private static Accounts with(Accounts accounts, TreeMap<String, User> users) {
        return new Accounts(
                accounts.isOn(), accounts.revision(), accounts.tokenKey(), users, accounts.roles());
    }

    /// Merges a stored user with its SQL role. Returns null if that role is gone or may not log in.
    private @Nullable User joint(String name, User user) {
        var link = RoleLink.of(user);
        if (link == null) {
            return user;
        }
        var role = sql.get(name);
        if (role == null || role.oid() != link.role() || !role.canLogin()) {
            return null;
        }
        var plain = RoleLink.without(user);
        boolean isOwn =
                link.secret().toStringUtf8().equals(role.secret())
                        && !user.getPassword().toStringUtf8().equals(role.secret());
        return isOwn ? plain : withSecret(plain, role);
    }

    private static User withSecret(User user, SqlUser role) {
        var changed = user.toBuilder().setPassword(ByteString.copyFromUtf8(role.secret()));
        if (role.isSuperuser()) {
            var roles = new TreeSet<>(user.getRolesList());
            roles.add(Accounts.ROOT);
            changed.clearRoles().addAllRoles(roles);
        }
        return changed.build();
    }

    /// Returns what to store so that [#accounts] returns `changed`.
    Accounts toStore(Accounts changed) {
        var known = accounts().users();
        var users = new TreeMap<String, User>();
        changed.users()
                .forEach((name, user) -> {
                    var before = stored.users().get(name);
                    if (!user.equals(known.get(name))) {
                        users.put(name, linked(name, withGrantedRoles(name, user)));
                    } else if (before != null && joint(name, before) != null) {
                        users.put(name, before);
                    }
                });
        return with(changed, users);
    }

    /// Removes the role root from a user who has it only as a superuser of SQL, and must lose it
    /// together with that attribute.
    private User withGrantedRoles(String name, User user) {
        var role = roleOf(name);
        var before = stored.users().get(name);
        boolean isGranted =
                before != null
                        && joint(name, before) != null
                        && before.getRolesList().contains(Accounts.ROOT);
        return role == null || !role.isSuperuser() || isGranted
                ? user
                : Accounts.without(user, Accounts.ROOT);
    }

    private User linked(String name, User user) {
        var role = roleOf(name);
        return role == null
                ? user
                : new RoleLink(role.oid(), ByteString.copyFromUtf8(role.secret())).in(user);
    }

    boolean hasPasswords() {
        return sql.values().stream().anyMatch(role -> !role.secret().isEmpty())
                || stored.users().values().stream().anyMatch(user -> !user.getPassword().isEmpty());
    }
}
