package dev.mainstay.server.kv;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;

/// Gives the etcd API access to SQL's roles, which are its users too. Thread-safe.
public interface SqlUsers {

    /// A SQL role.
    ///
    /// @param secret the password as a [dev.mainstay.sql.access.ScramSecret]; empty if there is
    ///   none
    /// @param lastMillis when the password expires
    record SqlUser(
            int oid, boolean isSuperuser, boolean canLogin, String secret, long lastMillis) {}

    /// Returns a number that changes whenever a role changes. Cheap.
    long epoch(ReadView view);

    Map<String, SqlUser> in(ReadView view);

    /// Returns whether a role is the group itself, or a direct or indirect member of it.
    boolean isMember(ReadView view, String name, String group);

    /// Blocks, as does [#drop].
    void setPassword(String name, String secret) throws Refused;

    void drop(String name) throws Refused;

    /// Why SQL refused a change.
    enum Reason {
        OWNS_OBJECTS,
        /// The change is not possible now: there is no leader, or not all members can read its
        /// format.
        NOT_NOW
    }

    /// Thrown when SQL refuses a change. Nothing was changed, except that after [Reason#NOT_NOW]
    /// the change may still be applied.
    final class Refused extends Exception {

        private static final long serialVersionUID = 1;

        private final Reason reason;

        public Refused(Reason reason) {
            super(reason.name(), null, false, false);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }
}
