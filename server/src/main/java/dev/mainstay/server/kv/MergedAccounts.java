package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.SqlUsers.SqlUser;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One account for each name: what is stored for this API, and SQL's roles.
///
/// Whoever has a password in SQL is a user here, with that password; superusers are root. Stored is
/// only what users may do here. A user that an earlier release stored keeps the own password until
/// it is changed at either door.
///
/// @param stored as it is in the setting
record MergedAccounts(Accounts stored, Map<String, SqlUser> sql) {

    /// A role's name cannot be longer.
    private static final int NAME_BYTES_MAX = 63;

    /// Whether SQL takes the name. If not, the user stays this API's alone.
    static boolean isRoleName(String name) {
        return !name.isEmpty()
                && ByteString.copyFromUtf8(name).size() <= NAME_BYTES_MAX
                && name.indexOf('\0') < 0
                && !name.startsWith("pg_")
                && !name.equals("public")
                && !name.equals("none");
    }

    /// As the API shows and asks them.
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

    /// Null if the role that it belonged to is gone, or may not log in.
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

    /// What to store so that [#accounts] become these.
    Accounts toStore(Accounts changed) {
        var known = accounts().users();
        var users = new TreeMap<String, User>();
        changed.users()
                .forEach((name, user) -> {
                    var before = stored.users().get(name);
                    if (!user.equals(known.get(name))) {
                        users.put(name, linked(name, user));
                    } else if (before != null && joint(name, before) != null) {
                        users.put(name, before);
                    }
                });
        return with(changed, users);
    }

    private User linked(String name, User user) {
        var role = sql.get(name);
        return role == null
                ? user
                : new RoleLink(role.oid(), ByteString.copyFromUtf8(role.secret())).in(user);
    }

    boolean hasPasswords() {
        return sql.values().stream().anyMatch(role -> !role.secret().isEmpty())
                || stored.users().values().stream().anyMatch(user -> !user.getPassword().isEmpty());
    }

    /// Whether there is a user whom SQL should know, and does not.
    boolean isIncomplete() {
        return stored.users().entrySet().stream()
                .anyMatch(
                        user -> isRoleName(user.getKey()) && RoleLink.of(user.getValue()) == null);
    }

    /// What to store once SQL knows them.
    Accounts complete() {
        var users = new TreeMap<>(stored.users());
        users.replaceAll((name, user) -> RoleLink.of(user) == null ? linked(name, user) : user);
        return with(stored, users);
    }
}
