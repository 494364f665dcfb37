package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.SqlUsers.Refused;

/// Creates and deletes users and changes their passwords, for both APIs: first in SQL's roles, then
/// in the [Accounts]. All methods block.
record UserChanges(AccountStore accountStore, SqlUsers sql) {

    /// @param user its password is empty if it has none
    void add(User user) throws Rejection, InterruptedException {
        var name = user.getName().toStringUtf8();
        var _ = accountStore.newest().withUser(user);
        boolean isKnown = false;
        if (MergedAccounts.isRoleName(name)) {
            try {
                sql.create(name, user.getPassword().toStringUtf8());
                isKnown = true;
            } catch (Refused e) {
                // If SQL cannot create the role now, the leader creates it later.
                if (e.reason() != SqlUsers.Reason.NOT_NOW) {
                    throw rejection(e);
                }
            }
        }
        if (!isKnown || user.getPassword().isEmpty()) {
            accountStore.change(accounts -> accounts.withUser(user));
        }
    }

    void setPassword(String name, String secret) throws Rejection, InterruptedException {
        var _ = accountStore.newest().user(name);
        if (accountStore.isRole(name)) {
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
        if (accountStore.isRole(name)) {
            try {
                sql.drop(name);
            } catch (Refused e) {
                throw rejection(e);
            }
        }
        accountStore.change(accounts ->
                accounts.users().containsKey(name) ? accounts.withoutUser(name) : accounts);
    }

    private static Rejection rejection(Refused e) {
        return new Rejection(
                switch (e.reason()) {
                    case EXISTS -> EtcdError.USER_EXISTS;
                    case IS_SUPERUSER -> EtcdError.SQL_SUPERUSER;
                    case OWNS_OBJECTS -> EtcdError.SQL_OWNER;
                    case NOT_NOW -> EtcdError.UNHEALTHY;
                });
    }
}
