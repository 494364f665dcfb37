package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.Role;
import dev.mainstay.client.proto.User;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Users and roles as a snapshot of etcd holds them. A password that is no [BcryptHash] is dropped,
/// because etcd lets nobody in by it.
///
/// @param isOn whether auth is enabled
public record EtcdAccounts(boolean isOn, List<User> users, List<Role> roles) {

    /// The replicated setting that holds [#encode].
    public static final String SETTING = AccountStore.SETTING;

    public EtcdAccounts {
        users = users.stream().map(EtcdAccounts::asInEtcd).toList();
        roles = List.copyOf(roles);
    }

    private static User asInEtcd(User user) {
        var plain = RoleLink.without(user);
        return BcryptHash.isHash(user.getPassword().toStringUtf8())
                ? plain
                : plain.toBuilder().clearPassword().build();
    }

    /// Returns the accounts of a state, with SQL's roles that are users.
    public static EtcdAccounts in(ReadView view, SqlUsers sql) {
        var stored = AccountStore.decode(view.setting(SETTING));
        var merged = new MergedAccounts(stored, sql.in(view)).accounts();
        return new EtcdAccounts(
                merged.isOn(),
                List.copyOf(merged.users().values()),
                List.copyOf(merged.roles().values()));
    }

    public boolean isEmpty() {
        return !isOn && users.isEmpty() && roles.isEmpty();
    }

    /// Returns the stored form. The key for tokens is made at the first login, so that each member
    /// computes the same bytes.
    public byte[] encode() {
        var usersByName = new TreeMap<String, User>();
        users.forEach(user -> usersByName.put(user.getName().toStringUtf8(), user));
        var rolesByName = new TreeMap<String, Role>();
        roles.forEach(role -> rolesByName.put(role.getName().toStringUtf8(), role));
        return AccountStore.encode(
                new Accounts(isOn, 1, ByteString.EMPTY, usersByName, rolesByName));
    }

    /// Returns the roles that were granted to the account of a SQL role, also while that role may
    /// not log in. A user that only shares the role's name is another account.
    public static Set<String> rolesOf(int oid, ReadView view) {
        var roles = new HashSet<String>();
        for (var user : AccountStore.decode(view.setting(SETTING)).users().values()) {
            var link = RoleLink.of(user);
            if (link != null && link.role() == oid) {
                roles.addAll(user.getRolesList());
            }
        }
        return roles;
    }
}
