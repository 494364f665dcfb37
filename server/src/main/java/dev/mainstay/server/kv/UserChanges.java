package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import dev.mainstay.server.kv.SqlUsers.Refused;

/// Makes and deletes users and changes their passwords, for both doors: SQL's roles come first, and
/// the [Accounts] follow. All calls block.
record UserChanges(AccountStore book, SqlUsers sql) {

    /// @param user without a password if it has none
    void add(User user) throws Rejection, InterruptedException {
        var name = user.getName().toStringUtf8();
        var _ = book.newest().withUser(user);
        boolean isKnown = false;
        if (MergedAccounts.isRoleName(name)) {
            try {
                sql.create(name, user.getPassword().toStringUtf8());
                isKnown = true;
            } catch (Refused e) {
                // If it is only not possible now, the leader does it as soon as it is.
                if (e.reason() != SqlUsers.Reason.NOT_NOW) {
                    throw rejection(e);
                }
            }
        }
        if (!isKnown || user.getPassword().isEmpty()) {
            book.change(accounts -> accounts.withUser(user));
        }
    }

    void setPassword(String name, String secret) throws Rejection, InterruptedException {
        var _ = book.newest().user(name);
        if (book.isRole(name)) {
            try {
                sql.setPassword(name, secret);
            } catch (Refused e) {
                throw rejection(e);
            }
        }
        book.change(accounts -> accounts.withPassword(name, ByteString.copyFromUtf8(secret)));
    }

    void delete(String name) throws Rejection, InterruptedException {
        var _ = book.newest().withoutUser(name);
        if (book.isRole(name)) {
            try {
                sql.drop(name);
            } catch (Refused e) {
                throw rejection(e);
            }
        }
        book.change(accounts ->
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
