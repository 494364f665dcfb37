package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.checker.AdvisoryLockChecker;
import dev.mainstay.jepsen.checker.Availability;
import dev.mainstay.jepsen.checker.Checker;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Sessions compete for advisory locks, as job runners do to elect one of them.
/// [AdvisoryLockChecker] describes the calls.
///
/// Each node has a session that holds the node's key nearly all the time, so every fault meets a
/// holder. A second session on each node keeps trying all keys, and holds them briefly.
final class AdvisoryLockWorkload implements Workload {

    private static final double STEPS_PER_SECOND = 4;
    private static final int LONG_HOLD_STEPS = 160;
    private static final int SHORT_HOLD_STEPS = 3;

    /// Long enough for a session to outlive a pause in which its lock is revoked.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Override
    public String name() {
        return "sql-advisory";
    }

    @Override
    public String about() {
        return "sessions on all nodes compete for advisory locks: no lock has two holders";
    }

    @Override
    public void begin(WorkloadTarget site) {}

    @Override
    public List<Worker> workers(WorkloadTarget site) {
        var scope = new WorkloadScope(site, name());
        var grants = new AtomicLong();
        var workers = new ArrayList<Worker>();
        for (var node = 0; node < site.nodes(); node++) {
            workers.add(new LockSession(scope, node, true, grants));
            workers.add(new LockSession(scope, node, false, grants));
        }
        return workers;
    }

    @Override
    public void finish(WorkloadTarget site) {}

    @Override
    public List<Checker> checkers() {
        return List.of(new AdvisoryLockChecker(), Availability.ofCalls());
    }

    private static final class LockSession implements Worker {
        private final WorkloadTarget site;
        private final int node;
        private final boolean holdsLong;
        private final AtomicLong grants;
        private final RecordingClient client;
        private final RandomGenerator random;
        private final SqlLink link;
        private long key;
        private long grant;
        // The steps until the session has released its lock; 0 while it has none.
        private int stepsLeft;

        LockSession(WorkloadScope scope, int node, boolean holdsLong, AtomicLong grants) {
            this.node = node;
            this.holdsLong = holdsLong;
            this.grants = grants;
            site = scope.site();
            client = scope.client();
            random = scope.random(2 * node + (holdsLong ? 1 : 0));
            // A holder that reads locally needs no leader to go on, so only its lease stops it.
            var mode =
                    holdsLong && random.nextInt(4) > 0 ? "ha.read_mode=local" : "ha.route=leader";
            link = SqlLink.toNode(site, node, mode, "lock_timeout=5s").waiting(TIMEOUT);
        }

        @Override
        public void step() throws InterruptedException {
            if (stepsLeft == 0) {
                lock();
            } else if (stepsLeft == 1) {
                var _ = call("unlock", onKey("pg_advisory_unlock"));
                stepsLeft = 0;
            } else {
                stepsLeft = call("confirm", "select 1") ? stepsLeft - 1 : 0;
            }
        }

        private void lock() throws InterruptedException {
            key = holdsLong ? node : random.nextInt(site.nodes());
            grant = grants.incrementAndGet();
            if (call("lock", onKey(holdsLong ? "pg_advisory_lock" : "pg_try_advisory_lock"))) {
                stepsLeft = 1 + random.nextInt(holdsLong ? LONG_HOLD_STEPS : SHORT_HOLD_STEPS);
            }
        }

        private String onKey(String function) {
            return "select %s(%d, %d)".formatted(function, site.prefix().hashCode(), key);
        }

        /// Returns true if the query succeeds with any value but false.
        private boolean call(String function, String query) throws InterruptedException {
            var value = ReplyEvents.tree(key, grant);
            return client.write(
                            new Invocation(function, value, WorkloadScope.at(node, "")),
                            () -> runOrDisconnect(query),
                            isFalse -> isFalse ? ReplyEvents.differs() : ReplyEvents.ok(value, 0))
                    .isPresent();
        }

        /// Ends the session after any error, because the client no longer knows what it holds.
        private boolean runOrDisconnect(String query) {
            try {
                return link.run(connection -> isFalse(connection, query));
            } catch (SqlFailure e) {
                link.close();
                throw e;
            }
        }

        private static boolean isFalse(Connection connection, String query) throws SQLException {
            try (var statement = connection.createStatement();
                    var row = statement.executeQuery(query)) {
                return row.next() && "f".equals(row.getString(1));
            }
        }

        @Override
        public double stepsPerSecond() {
            return STEPS_PER_SECOND;
        }

        @Override
        public void close() {
            link.close();
        }
    }
}
