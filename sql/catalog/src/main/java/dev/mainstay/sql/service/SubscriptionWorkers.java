package dev.mainstay.sql.service;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The running workers of subscriptions, on whichever member they are.
public interface SubscriptionWorkers {
    /// Returns each worker's values for `pg_stat_subscription`, by column name.
    List<Map<String, @Nullable Object>> status();

    /// Makes a worker disconnect from its publisher. It starts again unless the caller has locked
    /// the subscription.
    void stop(int subscription);
}
