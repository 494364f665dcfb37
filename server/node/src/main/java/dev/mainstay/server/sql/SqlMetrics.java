package dev.mainstay.server.sql;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.commit.GatewayStore;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.service.Backends.Activity;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.statistics.NodeStatistics.Total;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;

/// Registers the metrics of SQL: sessions, transactions, errors, latency, locks, temporary files
/// and slots.
record SqlMetrics(
        Metrics metrics, Sessions sessions, TransactionManager transactions, Gateway gateway) {

    private static final long POSTGRES_EPOCH_MILLIS = 946_684_800_000L;

    void register() {
        registerSessions();
        registerTotals();
        registerLocks();
        registerSlots();
    }

    private void registerSessions() {
        for (var state :
                List.of("active", "idle", "idle in transaction", "idle in transaction (aborted)")) {
            metrics.gauge(
                    "sql_sessions",
                    "Open sessions, by their state in pg_stat_activity.",
                    () -> count(session -> session.state().equals(state)),
                    "state",
                    state);
        }
        metrics.gauge(
                "sql_sessions_queued",
                "Sessions that wait for a processor.",
                sessions.admission()::waiting);
        metrics.gauge("sql_sessions_limit", "The most sessions that may be open.", sessions::limit);
        metrics.gauge(
                "sql_oldest_transaction_seconds",
                "Age of the oldest open transaction.",
                this::oldestTransactionSeconds);
        total("sql_sessions_opened", "Sessions that were opened.", Total.SESSIONS);
    }

    private void registerTotals() {
        var ended = "Transactions that have ended.";
        total("sql_transactions", ended, Total.COMMITS, "outcome", "commit");
        total("sql_transactions", ended, Total.ROLLBACKS, "outcome", "rollback");
        total("sql_temp_files", "Temporary files that sessions have created.", Total.TEMP_FILES);
        total("sql_temp_bytes", "Bytes written to temporary files.", Total.TEMP_BYTES);

        var statistics = sessions.statistics();
        statistics
                .errors()
                .forEach((code, count) ->
                        metrics.counter(
                                "sql_errors",
                                "Failed statements, by the class of their SQLSTATE.",
                                () -> count,
                                "class",
                                code));
        statistics
                .statements()
                .observe(
                        metrics.histogram(
                                "sql_statement_duration",
                                "Time from a statement to its whole answer."));
        statistics
                .commits()
                .observe(
                        metrics.histogram(
                                "sql_commit_duration", "Duration of commits that have written."));
    }

    private void registerLocks() {
        var locks = transactions.locks();
        metrics.gauge(
                "sql_blocked_sessions",
                "Sessions that wait for a lock or a synchronous standby.",
                () -> count(session -> session.waitsFor() != null));
        if (transactions.store() instanceof GatewayStore store) {
            metrics.counter(
                    "sql_leader_requests",
                    "Requests for locks, sequence values and read indexes that this node has sent"
                            + " to a leader.",
                    store::leaderRequests);
        }
        metrics.counter(
                "sql_lock_waits",
                "Ended waits for locks that this node grants.",
                () -> locks.waits().count());
        metrics.counter(
                "sql_lock_wait_seconds",
                "Time spent in ended waits for locks.",
                () -> locks.waits().nanos() / 1e9);
        total("sql_deadlocks", "Statements that failed with a deadlock.", Total.DEADLOCKS);
    }

    private void registerSlots() {
        metrics.gauges(
                "slot_lag_bytes",
                "How far a replication slot is behind.",
                "slot",
                () ->
                        ofSlots((slot, view) ->
                                slot.isKept(view) ? slot.settled(view).lagBytes(view) : 0));
        metrics.gauges(
                "slot_lost",
                "1 if the changes that a replication slot needs are gone.",
                "slot",
                () -> ofSlots((slot, view) -> slot.lsn() != 0 && !slot.isKept(view) ? 1 : 0));
        metrics.gauges(
                "slot_failing",
                "1 if a replication slot cannot be decoded, or its consumer keeps failing.",
                "slot",
                () -> ofSlots((slot, _) -> slot.failures().isFailing() ? 1 : 0));
    }

    /// Reads this node's own state, because a scrape must also work without a majority.
    private Map<String, Long> ofSlots(ToLongBiFunction<StoredSlot, ReadView> figure) {
        try (var view = gateway.store().openReadView()) {
            return StoredSlot.all(view).stream()
                    .collect(
                            Collectors.toMap(
                                    StoredSlot::name, slot -> figure.applyAsLong(slot, view)));
        }
    }

    private void total(String name, String help, Total total, String... labels) {
        metrics.counter(name, help, () -> sessions.statistics().total(total), labels);
    }

    private long count(Predicate<Activity> test) {
        return sessions.all().stream().filter(test).count();
    }

    private double oldestTransactionSeconds() {
        long now = (System.currentTimeMillis() - POSTGRES_EPOCH_MILLIS) * 1_000;
        long oldest =
                sessions.all().stream()
                        .mapToLong(Activity::transactionMicros)
                        .filter(began -> began != 0)
                        .reduce(now, Math::min);
        return (now - oldest) / 1e6;
    }
}
