package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.SqlUsers.Refused;
import dev.mainstay.server.kv.SqlUsers.SqlUser;
import org.jspecify.annotations.Nullable;

/// Creates and deletes users and changes their passwords. A user that is a SQL role is changed
/// there first, and then in the [Accounts]. No change gives anybody a way to log in to SQL: it
/// makes no role, and gives none its first password. All methods block.
record UserChanges(AccountStore accountStore, SqlUsers sql) {

    /// @param user its password is empty if it has none
    void add(User user) throws Rejection, InterruptedException {
        accountStore.change(accounts -> {
            var changed = accounts.withUser(user);
            var role = ordinaryRoleOf(user.getName().toStringUtf8());
            if (role != null && !role.canLogin()) {
                throw new Rejection(EtcdError.USER_EXISTS);
            }
            return changed;
        });
    }

    void setPassword(String name, String secret) throws Rejection, InterruptedException {
        var _ = accountStore.newest().user(name);
        var role = ordinaryRoleOf(name);
        if (role != null && !role.secret().isEmpty()) {
            try {
                sql.setPassword(name, secret);
            } catch (Refused e) {
                throw rejection(e);
            }
        }
        accountStore.change(
                accounts -> accounts.withPassword(name, ByteString.copyFromUtf8(secret)));
    }

    void delete(String name) throws Rejection, InterruptedException {
        var _ = accountStore.newest().withoutUser(name);
        if (ordinaryRoleOf(name) != null) {
            try {
                sql.drop(name);
            } catch (Refused e) {
                throw rejection(e);
            }
        }
        accountStore.change(accounts ->
                accounts.users().containsKey(name) ? accounts.withoutUser(name) : accounts);
    }

    /// Returns the user's SQL role, if it has one. Refuses a superuser, which only SQL may change.
    private @Nullable SqlUser ordinaryRoleOf(String name) throws Rejection {
        var role = accountStore.merged().roleOf(name);
        if (role != null && role.isSuperuser()) {
            throw new Rejection(EtcdError.SQL_SUPERUSER);
        }
        return role;
    }

    private static Rejection rejection(Refused e) {
        return new Rejection(
                switch (e.reason()) {
                    case OWNS_OBJECTS -> EtcdError.SQL_OWNER;
                    case NOT_NOW -> EtcdError.UNHEALTHY;
                });
    }
}
