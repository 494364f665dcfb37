package dev.mainstay.sql.session.statistics;

import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.load.DurationHistogram;
import dev.mainstay.sql.session.load.LoadMeter;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/// The totals of a node's SQL sessions since the node started, for metrics and `ha.load_history`.
/// No total ever decreases. Thread-safe.
public final class NodeStatistics {

    private final Map<Integer, DatabaseCounters> databases = new ConcurrentHashMap<>();

    /// The counts of dropped databases. Guarded by `this`.
    private final DatabaseCounters dropped = new DatabaseCounters();

    /// Has every class from the start, so that a monitor sees the first error as an increase.
    private final Map<String, LongAdder> errors = new TreeMap<>();

    private final Durations statements = new Durations();
    private final Durations commits = new Durations();

    /// The number and the distribution of some durations.
    public static final class Durations {
        final LongAdder count = new LongAdder();
        private final DurationHistogram histogram = new DurationHistogram();

        /// Volatile: written by the thread that starts the node.
        private volatile LongConsumer observer = _ -> {};

        /// Passes every later duration, in nanoseconds, to a histogram.
        public void observe(LongConsumer metric) {
            observer = metric;
        }

        public long count() {
            return count.sum();
        }

        public void add(long duration) {
            count.increment();
            histogram.add(duration);
            observer.accept(duration);
        }
    }

    /// A count that is kept for each database.
    public enum Total {
        COMMITS,
        ROLLBACKS,
        DEADLOCKS,
        SESSIONS,
        TEMP_FILES,
        TEMP_BYTES;

        private LongAdder in(DatabaseCounters counters) {
            return switch (this) {
                case COMMITS -> counters.commits;
                case ROLLBACKS -> counters.rollbacks;
                case DEADLOCKS -> counters.deadlocks;
                case SESSIONS -> counters.sessions;
                case TEMP_FILES -> counters.tempFiles;
                case TEMP_BYTES -> counters.tempBytes;
            };
        }
    }

    public NodeStatistics() {
        for (var state : SqlState.values()) {
            errors.putIfAbsent(classOf(state), new LongAdder());
        }
    }

    private static String classOf(SqlState state) {
        return state.code().substring(0, 2);
    }

    public DatabaseCounters of(int databaseOid) {
        return databases.computeIfAbsent(databaseOid, _ -> new DatabaseCounters());
    }

    /// Forgets the databases that no longer exist, and keeps their share of the totals.
    public synchronized void retain(IntPredicate exists) {
        databases.forEach((oid, counters) -> {
            if (!exists.test(oid)) {
                databases.remove(oid);
                for (var total : Total.values()) {
                    total.in(dropped).add(total.in(counters).sum());
                }
            }
        });
    }

    public synchronized long total(Total total) {
        return total.in(dropped).sum()
                + databases.values().stream().mapToLong(one -> total.in(one).sum()).sum();
    }

    public LoadMeter meter() {
        return new LoadMeter(
                () -> total(Total.COMMITS) + total(Total.ROLLBACKS),
                () -> errors.values().stream().mapToLong(LongAdder::sum).sum(),
                statements.histogram,
                commits.histogram);
    }

    public void countError(SqlState state) {
        Objects.requireNonNull(errors.get(classOf(state))).increment();
    }

    /// Returns the live counts of errors, by the first two characters of their SQLSTATE.
    public Map<String, Number> errors() {
        return Map.copyOf(errors);
    }

    /// Returns the times from a client's first message until the session was ready again.
    public Durations statements() {
        return statements;
    }

    /// Returns the durations of the commits that have written something.
    public Durations commits() {
        return commits;
    }
}
