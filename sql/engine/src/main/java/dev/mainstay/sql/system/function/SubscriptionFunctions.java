package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.subscription.SubscriptionStore;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's functions about subscriptions.
final class SubscriptionFunctions {
    private SubscriptionFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_stat_reset_subscription_stats", SubscriptionFunctions::resetErrors);
    }

    /// Resets the error counts of one subscription, or of all for NULL. The counts are replicated,
    /// so this is a write of the caller's transaction.
    private static Object resetErrors(CallSite call, @Nullable Object oid) {
        var env = call.env();
        if (env.session().backend().isStandby()
                || "on".equals(env.setting("transaction_read_only"))) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute pg_stat_reset_subscription_stats() in a read-only transaction");
        }
        for (var subscription : Subscription.all(env.catalog())) {
            if (oid == null || ((Long) oid).intValue() == subscription.oid()) {
                new SubscriptionStore(env.session().current().transaction(), subscription.oid())
                        .changeErrors(old ->
                                new SubscriptionStore.Errors(
                                        0,
                                        0,
                                        env.statementMicros(),
                                        old.current(),
                                        old.sinceMicros()));
            }
        }
        return "";
    }
}
