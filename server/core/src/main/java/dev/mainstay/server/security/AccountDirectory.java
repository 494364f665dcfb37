package dev.mainstay.server.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What [AccessControl] must know of the cluster's accounts, as of this node's applied state. Any
/// thread; only [#isPassword] and [#isMember] block.
public interface AccountDirectory {

    /// The directory of a cluster without accounts.
    AccountDirectory EMPTY =
            new AccountDirectory() {
                @Override
                public boolean isAuthEnabled() {
                    return false;
                }

                @Override
                public boolean hasPasswords() {
                    return false;
                }

                @Override
                public List<String> superusers() {
                    return List.of();
                }

                @Override
                public @Nullable Account find(String name) {
                    return null;
                }

                @Override
                public boolean isMember(String name, String group) {
                    return false;
                }

                @Override
                public @Nullable String userOf(String token) {
                    return null;
                }

                @Override
                public boolean isPassword(String name, String password, String from) {
                    return false;
                }
            };

    /// A SQL role that may log in, or a user of the etcd API.
    ///
    /// @param isSuperuser whether the account is a superuser of SQL
    /// @param hasSqlPassword whether the etcd API checks the SQL role's password, and no other
    /// @param roles the account's roles in the etcd API
    /// @param hasPermissions whether one of these roles has a permission for a key
    /// @param isCertificateUser whether `etcdctl user add --no-password` has added the account
    record Account(
            boolean isSuperuser,
            boolean hasSqlPassword,
            List<String> roles,
            boolean hasPermissions,
            boolean isCertificateUser) {}

    /// Returns whether `auth enable` is in force. Cheap.
    boolean isAuthEnabled();

    boolean hasPasswords();

    /// Returns the names of SQL's superusers that may log in.
    List<String> superusers();

    @Nullable Account find(String name);

    /// Returns whether a SQL role is the group itself, or a direct or indirect member of it.
    boolean isMember(String name, String group);

    /// Returns null if the token is not valid.
    @Nullable String userOf(String token);

    /// Checks a password. A failure is audited and delayed.
    boolean isPassword(String name, String password, String from) throws InterruptedException;
}
