package dev.mainstay.server.kv;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.Map;

/// SQL's roles, as far as this API needs them: who has one has an account here too. Any thread.
public interface SqlUsers {

    /// What SQL knows of somebody.
    ///
    /// @param secret of the password as [dev.mainstay.sql.access.ScramSecret] stores it; empty
    ///   without one
    /// @param lastMillis until when the password is valid
    record SqlUser(
            int oid, boolean isSuperuser, boolean canLogin, String secret, long lastMillis) {}

    /// Another number after each change of a role; cheap.
    long epoch(ReadView view);

    Map<String, SqlUser> in(ReadView view);

    /// Makes a role that may log in, or gives a password to one that has none. Blocks, like all
    /// that follow.
    void create(String name, String secret) throws Refused;

    void setPassword(String name, String secret) throws Refused;

    void drop(String name) throws Refused;

    /// Why SQL did not do it.
    enum Reason {
        EXISTS,
        IS_SUPERUSER,
        OWNS_OBJECTS,
        /// Now: nobody leads, or not all members can read it.
        NOT_NOW
    }

    /// Nothing was changed, but for [Reason#NOT_NOW]: that may still come.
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
