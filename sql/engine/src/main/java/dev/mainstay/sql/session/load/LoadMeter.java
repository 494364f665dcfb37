package dev.mainstay.sql.session.load;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Turns the totals of this node into the figures of the time between two readings.
///
/// @param transactions counts the transactions that have ended
/// @param errors counts the errors that clients were sent
public record LoadMeter(
        LongSupplier transactions,
        LongSupplier errors,
        DurationHistogram statements,
        DurationHistogram commits) {

    /// What the operating system reports.
    ///
    /// @param processorNanos the processor time of the process so far
    /// @param residentBytes NaN if it is unknown
    public record Resources(long processorNanos, double residentBytes, long diskFreeBytes) {}

    /// What the clients of etcd's API and of the SDK have sent and received so far.
    public record KeyValueTotals(long keyRequests, long leaseRequests, long watchEvents) {}

    record Reading(
            long nanos,
            long transactions,
            long errors,
            DurationHistogram.Counts statements,
            DurationHistogram.Counts commits,
            Resources resources,
            KeyValueTotals keys,
            long heapBytes) {

        /// Returns the figures by their columns. The sizes are those of this reading.
        Map<String, @Nullable Object> since(Reading before) {
            double elapsed = Math.max(1, nanos - before.nanos);
            var ran = statements.since(before.statements);
            var committed = commits.since(before.commits);
            long processor = resources.processorNanos - before.resources.processorNanos;

            var row = new HashMap<String, @Nullable Object>();
            for (var figure : LoadFigure.values()) {
                double value =
                        switch (figure) {
                            case TRANSACTIONS_PER_SECOND ->
                                    (transactions - before.transactions) * 1e9 / elapsed;
                            case ERRORS_PER_SECOND -> (errors - before.errors) * 1e9 / elapsed;
                            case COMMIT_MS -> committed.meanMillis();
                            case DISK_FREE_BYTES -> resources.diskFreeBytes;
                            case STATEMENT_P50_MS -> ran.percentileMillis(50);
                            case STATEMENT_P99_MS -> ran.percentileMillis(99);
                            case COMMIT_P50_MS -> committed.percentileMillis(50);
                            case COMMIT_P99_MS -> committed.percentileMillis(99);
                            case CPU_CORES -> processor / elapsed;
                            case MEMORY_BYTES -> resources.residentBytes;
                            case HEAP_BYTES -> heapBytes;
                            case KEY_REQUESTS_PER_SECOND ->
                                    (keys.keyRequests - before.keys.keyRequests) * 1e9 / elapsed;
                            case LEASE_REQUESTS_PER_SECOND ->
                                    (keys.leaseRequests - before.keys.leaseRequests)
                                            * 1e9
                                            / elapsed;
                            case WATCH_EVENTS_PER_SECOND ->
                                    (keys.watchEvents - before.keys.watchEvents) * 1e9 / elapsed;
                        };
                row.put(figure.column, value);
            }
            return row;
        }
    }

    Reading read(Resources resources, KeyValueTotals keys) {
        var runtime = Runtime.getRuntime();
        return new Reading(
                System.nanoTime(),
                transactions.getAsLong(),
                errors.getAsLong(),
                statements.counts(),
                commits.counts(),
                resources,
                keys,
                runtime.totalMemory() - runtime.freeMemory());
    }
}
