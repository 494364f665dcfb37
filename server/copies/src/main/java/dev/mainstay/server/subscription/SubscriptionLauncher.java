package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.subscription.SubscriptionStore;
import dev.mainstay.sql.txn.TransactionManager;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one worker running for each enabled subscription while this node leads, like PostgreSQL's
/// `launcher.c`. Correctness does not depend on it: the log refuses the commits of a worker that
/// should have stopped. Thread-safe.
public final class SubscriptionLauncher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionLauncher.class);
    private static final Duration STOP_PATIENCE = Duration.ofMillis(200);

    private final Sessions sessions;
    private final TransactionManager transactions;
    private final LongSupplier clusterId;
    private final Map<Integer, SubscriptionWorker> workers = new HashMap<>();

    /// The restored subscriptions about which the journal has a warning.
    private final Set<Integer> warned = new HashSet<>();

    private boolean isClosed;

    /// Volatile: written by [#runUpkeep].
    private volatile int failing;

    public SubscriptionLauncher(
            Sessions sessions, TransactionManager transactions, LongSupplier clusterId) {
        this.sessions = sessions;
        this.transactions = transactions;
        this.clusterId = clusterId;
    }

    /// Starts and stops workers. Called periodically, by a thread that may block.
    public synchronized void runUpkeep() {
        var all = Subscription.all(sessions.currentCatalog());
        boolean leads = !isClosed && !transactions.store().isStandby();
        var wanted = all.stream().filter(one -> leads && isEnabled(one)).toList();
        workers.values()
                .removeIf(worker ->
                        wanted.contains(worker.subscription())
                                ? worker.awaitEnd(Duration.ZERO)
                                : stop(worker));
        for (var subscription : wanted) {
            if (!workers.containsKey(subscription.oid())) {
                var worker = new SubscriptionWorker(sessions, subscription);
                worker.start();
                workers.put(subscription.oid(), worker);
            }
        }
        failing = all.isEmpty() ? 0 : countFailing(all);
    }

    private boolean isEnabled(Subscription subscription) {
        boolean isEnabled = subscription.isEnabledIn(clusterId.getAsLong());
        if (!isEnabled && subscription.options().isEnabled() && warned.add(subscription.oid())) {
            LOG.warn("{} is disabled: {}", subscription, Subscription.RESTORED);
        }
        return isEnabled;
    }

    private static boolean stop(SubscriptionWorker worker) {
        worker.stop();
        return worker.awaitEnd(STOP_PATIENCE);
    }

    private int countFailing(List<Subscription> all) {
        try (var internal = transactions.beginInternal()) {
            var reader = internal.transaction();
            return (int)
                    all.stream()
                            .filter(one ->
                                    new SubscriptionStore(reader, one.oid()).errors().isFailing())
                            .count();
        }
    }

    public Map<String, Integer> gauges() {
        return Map.of("failing", failing);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        workers.values().forEach(SubscriptionWorker::stop);
        workers.values().removeIf(SubscriptionLauncher::stop);
    }
}
