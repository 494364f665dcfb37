package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.subscription.SubscriptionStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The relations about subscriptions. All but the workers' own status is replicated, so every
/// member shows the same.
final class SubscriptionTables {

    private SubscriptionTables() {}

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put("pg_subscription", SubscriptionTables::subscriptions);
        tables.put("pg_subscription_rel", SubscriptionTables::relations);
        tables.put("pg_stat_subscription", SubscriptionTables::workers);
        tables.put("pg_stat_subscription_stats", SubscriptionTables::errors);
        tables.put("pg_replication_origin", SubscriptionTables::origins);
        tables.put("pg_replication_origin_status", SubscriptionTables::originStatus);
        tables.put("ha.subscriptions", SubscriptionTables::summary);
    }

    private static List<Subscription> all(SystemScan request) {
        return Subscription.all(request.catalog());
    }

    private static SubscriptionStore store(SystemScan request, Subscription subscription) {
        return new SubscriptionStore(
                request.env().session().current().transaction(), subscription.oid());
    }

    private static boolean isEnabled(SystemScan request, Subscription subscription) {
        return subscription.isEnabledIn(request.env().engine().cluster().id());
    }

    private static void subscriptions(SystemScan request) {
        for (var one : all(request)) {
            var options = one.options();
            var newer = one.newer();
            request.add(
                    new SystemRowBuilder(19)
                            .oid(one.oid())
                            .oid(one.database())
                            .int8(store(request, one).skipLsn())
                            .text(one.name())
                            .oid(one.owner())
                            .flag(isEnabled(request, one))
                            .flag(options.isBinary())
                            .flag(options.isStreaming())
                            .letter('d')
                            .flag(options.disablesOnError())
                            .text(one.connInfo())
                            .text(one.slot())
                            .text(options.synchronousCommit())
                            .textArray(one.publications())
                            .letter(newer.isParallel() ? 'p' : options.isStreaming() ? 't' : 'f')
                            .flag(!Boolean.FALSE.equals(newer.requiresPassword()))
                            .flag(!newer.runsAsTableOwner())
                            .flag(newer.isFailover())
                            .text(newer.isLocalOnly() ? "none" : "any"));
        }
    }

    /// Returns the workers' values for `pg_stat_subscription`, by the subscription's oid.
    private static Map<Integer, Map<String, @Nullable Object>> status(SystemScan request) {
        var workers = new HashMap<Integer, Map<String, @Nullable Object>>();
        if (!all(request).isEmpty()) {
            for (var row : request.env().session().subscriptionWorkers().status()) {
                if (row.get("subid") instanceof Long oid) {
                    workers.put(oid.intValue(), row);
                }
            }
        }
        return workers;
    }

    private static void relations(SystemScan request) {
        var workers = status(request);
        for (var one : all(request)) {
            if (one.database() != request.catalog().databaseOid()) {
                continue;
            }
            var store = store(request, one);
            long position = store.origin().remoteLsn();
            var copied = workers.getOrDefault(one.oid(), Map.of()).get("relid");
            store.tables()
                    .forEach((table, lsn) -> {
                        boolean isCopying = copied instanceof Long oid && oid.intValue() == table;
                        char state =
                                lsn == SubscriptionStore.NOT_COPIED
                                        ? (isCopying ? 'd' : 'i')
                                        : lsn > position ? 's' : 'r';
                        if (request.catalog().relation(table) != null) {
                            request.add(
                                    new SystemRowBuilder(4)
                                            .oid(one.oid())
                                            .oid(table)
                                            .letter(state)
                                            .value(positive(lsn)));
                        }
                    });
        }
    }

    private static @Nullable Long positive(long number) {
        return number > 0 ? number : null;
    }

    private static void workers(SystemScan request) {
        var workers = status(request);
        for (var one : all(request)) {
            var worker = workers.getOrDefault(one.oid(), Map.of());
            var cells = new SystemRowBuilder(9).oid(one.oid()).text(one.name());
            List.of(
                            "pid",
                            "relid",
                            "received_lsn",
                            "last_msg_send_time",
                            "last_msg_receipt_time",
                            "latest_end_lsn",
                            "latest_end_time")
                    .forEach(column -> cells.value(worker.get(column)));
            request.add(cells);
        }
    }

    private static void errors(SystemScan request) {
        for (var one : all(request)) {
            var errors = store(request, one).errors();
            request.add(
                    new SystemRowBuilder(5)
                            .oid(one.oid())
                            .text(one.name())
                            .int8(errors.applyCount())
                            .int8(errors.syncCount())
                            .value(positive(errors.resetMicros())));
        }
    }

    private static SystemRowBuilder origin(Subscription subscription, int columns) {
        return new SystemRowBuilder(columns)
                .oid(subscription.oid())
                .text("pg_" + Integer.toUnsignedString(subscription.oid()));
    }

    private static void origins(SystemScan request) {
        all(request).forEach(one -> request.add(origin(one, 2)));
    }

    private static void originStatus(SystemScan request) {
        for (var one : all(request)) {
            var origin = store(request, one).origin();
            if (origin.remoteLsn() != 0) {
                request.add(origin(one, 4).int8(origin.remoteLsn()).int8(origin.localLsn()));
            }
        }
    }

    /// Produces `ha.subscriptions`. An error may quote a row, so only monitors see it.
    private static void summary(SystemScan request) {
        var backend = request.env().session().backend();
        for (var one : all(request)) {
            var store = store(request, one);
            var catalog = backend.catalogOf(one.database());
            long toCopy =
                    store.tables().entrySet().stream()
                            .filter(table ->
                                    table.getValue() == SubscriptionStore.NOT_COPIED
                                            && catalog.relation(table.getKey()) != null)
                            .count();
            var errors = store.errors();
            var database = request.catalog().database(one.database());
            var state = errors.isFailing() ? "failing" : toCopy > 0 ? "copying" : "streaming";
            var error = errors.isFailing() ? errors.current() : null;
            if (!isEnabled(request, one)) {
                state = "disabled";
                error = one.options().isEnabled() ? Subscription.RESTORED : error;
            }
            boolean isHidden = error != null && !ClusterTables.readsAllStatistics(request);
            request.add(
                    new SystemRowBuilder(7)
                            .text(one.name())
                            .text(database == null ? null : database.name())
                            .text(state)
                            .int8(toCopy)
                            .value(positive(store.origin().remoteLsn()))
                            .text(isHidden ? "<insufficient privilege>" : error)
                            .value(positive(errors.sinceMicros())));
        }
    }

    /// Returns a line of `ha.health` for each subscription that an error has stopped.
    static List<String> problems(SystemScan request) {
        return all(request).stream()
                .filter(one -> store(request, one).errors().isFailing())
                .map(one -> one + " fails: see ha.subscriptions")
                .toList();
    }
}
