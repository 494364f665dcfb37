package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.Permission;
import dev.mainstay.client.proto.Role;
import dev.mainstay.client.proto.User;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// etcd's users and roles. Immutable: each change returns a new instance, or throws etcd's error.
///
/// @param isOn whether auth is enabled
/// @param revision grows with each change
/// @param tokenKey the key that signs tokens
/// @param users their passwords are stored as [dev.mainstay.sql.access.ScramSecret]s
record Accounts(
        boolean isOn,
        long revision,
        ByteString tokenKey,
        NavigableMap<String, User> users,
        NavigableMap<String, Role> roles) {

    /// The name of the user and of the role that may do everything.
    static final String ROOT = "root";

    static final Accounts NONE =
            new Accounts(false, 1, ByteString.EMPTY, new TreeMap<>(), new TreeMap<>());

    private static final Comparator<Permission> BY_KEY =
            Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator())
                    .thenComparing(
                            Permission::getRangeEnd,
                            ByteString.unsignedLexicographicalComparator());

    Accounts {
        users = Collections.unmodifiableNavigableMap(users);
        roles = Collections.unmodifiableNavigableMap(roles);
    }

    User user(String name) throws Rejection {
        var user = users.get(name);
        if (user == null) {
            throw new Rejection(EtcdError.USER_NOT_FOUND);
        }
        return user;
    }

    Role role(String name) throws Rejection {
        var role = roles.get(name);
        if (role == null) {
            throw new Rejection(EtcdError.ROLE_NOT_FOUND);
        }
        return role;
    }

    boolean isRoot(String user) {
        return hasRole(user, ROOT);
    }

    boolean hasRole(String user, String role) {
        var found = users.get(user);
        return found != null && found.getRolesList().contains(role);
    }

    boolean hasPermissions(String user) {
        return rolesOf(user).stream().anyMatch(role -> role.getKeyPermissionCount() > 0);
    }

    /// Whether the user's roles together cover the range.
    boolean permits(String user, KeyRange range, Permission.Type type) {
        if (isRoot(user)) {
            return true;
        }
        var open = new ArrayList<KeyRange>();
        for (var role : rolesOf(user)) {
            for (var permission : role.getKeyPermissionList()) {
                if (permission.getPermType() == type
                        || permission.getPermType() == Permission.Type.READWRITE) {
                    open.add(KvRequests.range(permission.getKey(), permission.getRangeEnd()));
                }
            }
        }
        return isCovered(range, open);
    }

    private List<Role> rolesOf(String user) {
        var found = users.get(user);
        return found == null
                ? List.of()
                : found.getRolesList().stream().filter(roles::containsKey).map(roles::get).toList();
    }

    private static boolean isCovered(KeyRange range, List<KeyRange> by) {
        by.sort(Comparator.comparing(KeyRange::from));
        var from = range.from();
        for (var part : by) {
            var to = part.to();
            if (part.contains(from)) {
                if (to == null || (range.to() != null && to.compareTo(range.to()) >= 0)) {
                    return true;
                }
                from = to;
            }
        }
        return false;
    }

    Accounts enabled(ByteString newKey) throws Rejection {
        if (!users.containsKey(ROOT)) {
            throw new Rejection(EtcdError.NO_ROOT_USER);
        }
        if (!isRoot(ROOT)) {
            throw new Rejection(EtcdError.NO_ROOT_ROLE);
        }
        return isOn ? this : new Accounts(true, revision, newKey, users, roles);
    }

    /// Sets the token key, unless there is one already.
    Accounts withTokenKey(ByteString key) {
        return tokenKey.isEmpty() ? new Accounts(isOn, revision, key, users, roles) : this;
    }

    Accounts disabled() {
        return isOn ? new Accounts(false, revision + 1, tokenKey, users, roles) : this;
    }

    Accounts withUser(User user) throws Rejection {
        if (user.getName().isEmpty()) {
            throw new Rejection(EtcdError.EMPTY_USER);
        }
        if (users.containsKey(user.getName().toStringUtf8())) {
            throw new Rejection(EtcdError.USER_EXISTS);
        }
        return with(user);
    }

    private Accounts with(User user) {
        var changed = new TreeMap<>(users);
        changed.put(user.getName().toStringUtf8(), user);
        return new Accounts(isOn, revision + 1, tokenKey, changed, roles);
    }

    private Accounts with(Role role) {
        var changed = new TreeMap<>(roles);
        changed.put(role.getName().toStringUtf8(), role);
        return new Accounts(isOn, revision + 1, tokenKey, users, changed);
    }

    Accounts withoutUser(String name) throws Rejection {
        requireDispensable(name.equals(ROOT));
        var _ = user(name);
        var changed = new TreeMap<>(users);
        changed.remove(name);
        return new Accounts(isOn, revision + 1, tokenKey, changed, roles);
    }

    /// Refuses to remove the root user or the root role while auth is enabled.
    private void requireDispensable(boolean isRoot) throws Rejection {
        if (isOn && isRoot) {
            throw new Rejection(EtcdError.INVALID_AUTH_CHANGE);
        }
    }

    Accounts withPassword(String name, ByteString secret) throws Rejection {
        return with(user(name).toBuilder().setPassword(secret).build());
    }

    Accounts withGranted(String name, String role) throws Rejection {
        var user = user(name);
        if (!role.equals(ROOT)) {
            var _ = role(role);
        }
        if (user.getRolesList().contains(role)) {
            return this;
        }
        var sorted = new TreeSet<>(user.getRolesList());
        sorted.add(role);
        return with(user.toBuilder().clearRoles().addAllRoles(sorted).build());
    }

    Accounts withRevoked(String name, String role) throws Rejection {
        requireDispensable(name.equals(ROOT) && role.equals(ROOT));
        var user = user(name);
        if (!user.getRolesList().contains(role)) {
            throw new Rejection(EtcdError.ROLE_NOT_GRANTED);
        }
        return with(without(user, role));
    }

    static User without(User user, String role) {
        var left = user.getRolesList().stream().filter(granted -> !granted.equals(role)).toList();
        return user.toBuilder().clearRoles().addAllRoles(left).build();
    }

    Accounts withRole(String name) throws Rejection {
        if (name.isEmpty()) {
            throw new Rejection(EtcdError.EMPTY_ROLE);
        }
        if (roles.containsKey(name)) {
            throw new Rejection(EtcdError.ROLE_EXISTS);
        }
        return with(Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build());
    }

    Accounts withoutRole(String name) throws Rejection {
        requireDispensable(name.equals(ROOT));
        var _ = role(name);
        var changed = new TreeMap<>(roles);
        changed.remove(name);
        var holders = new TreeMap<>(users);
        holders.replaceAll((_, user) -> without(user, name));
        return new Accounts(isOn, revision + 1, tokenKey, holders, changed);
    }

    Accounts withPermission(String name, Permission permission) throws Rejection {
        var role = role(name);
        var all = new ArrayList<>(role.getKeyPermissionList());
        all.removeIf(other -> BY_KEY.compare(other, permission) == 0);
        all.add(permission);
        all.sort(BY_KEY);
        return with(role.toBuilder().clearKeyPermission().addAllKeyPermission(all).build());
    }

    Accounts withoutPermission(String name, Permission permission) throws Rejection {
        var role = role(name);
        var all = new ArrayList<>(role.getKeyPermissionList());
        if (!all.removeIf(other -> BY_KEY.compare(other, permission) == 0)) {
            throw new Rejection(EtcdError.PERMISSION_NOT_GRANTED);
        }
        return with(role.toBuilder().clearKeyPermission().addAllKeyPermission(all).build());
    }
}
