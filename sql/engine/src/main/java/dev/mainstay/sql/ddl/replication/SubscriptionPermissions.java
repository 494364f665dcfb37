package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.subscription.ConnInfo;

/// Checks what a role that is no superuser may do with subscriptions. Such a role must not connect
/// with the node's own identity, so it has to give a password.
record SubscriptionPermissions(DdlStatement ddl) {

    void checkCreate() {
        if (!ddl.permissions().hasPrivilegesOf(BuiltInObjects.SUBSCRIBERS)) {
            throw SqlErrors.denied("must be superuser to create subscriptions")
                    .withHint("A member of pg_create_subscription may create them too.");
        }
        ddl.permissions().checkCreateInDatabase();
    }

    /// Throws if the subscription has an option that only a superuser may set or keep.
    void checkOptions(Subscription subscription) {
        if (ddl.permissions().isSuperuser()) {
            return;
        }
        var requiresPassword = subscription.newer().requiresPassword();
        if (Boolean.FALSE.equals(requiresPassword)) {
            throw SqlErrors.denied("password_required=false is superuser-only");
        }
        if (subscription.options().isMirror()) {
            throw SqlErrors.denied("mirror=true is superuser-only");
        }
    }

    /// Throws unless the connection string is valid, and has a password if the owner needs one.
    void checkConnection(Subscription subscription) {
        var info = ConnInfo.parse(subscription.connInfo());
        if (subscription.forConnection(ddl.view()).requiresPassword()) {
            info.checkHasPassword();
        }
    }

    /// Returns the options for an owner. One that is no superuser needs a password by default.
    Subscription.NewerOptions forOwner(Subscription.NewerOptions options, int owner) {
        return options.requiresPassword() == null && !ddl.view().requireRole(owner).isSuperuser()
                ? options.requiringPassword(true)
                : options;
    }
}
