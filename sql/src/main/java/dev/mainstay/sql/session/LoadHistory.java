package dev.mainstay.sql.session;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// This node's rows of `ha.load_history`: its load during the last ten minutes. Thread-safe.
public final class LoadHistory {

    private static final long STEP_MICROS = 2_000_000;
    private static final int STEPS_KEPT = 300;

    private record Totals(
            long nanos, long transactions, long errors, long commits, long commitNanos) {}

    private final NodeStatistics statistics;
    private final ArrayDeque<Map<String, @Nullable Object>> rows = new ArrayDeque<>();
    private Totals before;
    private long lastStep = SessionClock.micros() / STEP_MICROS;

    LoadHistory(NodeStatistics statistics) {
        this.statistics = statistics;
        before = totals(statistics);
    }

    private static Totals totals(NodeStatistics of) {
        return new Totals(
                System.nanoTime(),
                of.total(NodeStatistics.Total.COMMITS) + of.total(NodeStatistics.Total.ROLLBACKS),
                of.errors().values().stream().mapToLong(Number::longValue).sum(),
                of.commits().count.sum(),
                of.commits().nanos.sum());
    }

    /// Adds a row if one is due. The times are multiples of the step, so that the rows of different
    /// members line up.
    public synchronized void sample(long diskFreeBytes) {
        long step = SessionClock.micros() / STEP_MICROS;
        if (step == lastStep) {
            return;
        }
        var now = totals(statistics);
        double seconds = (now.nanos - before.nanos) / 1e9;
        long commits = now.commits - before.commits;

        var row = new HashMap<String, @Nullable Object>();
        row.put("at", step * STEP_MICROS);
        row.put("transactions_per_second", (now.transactions - before.transactions) / seconds);
        row.put("errors_per_second", (now.errors - before.errors) / seconds);
        row.put(
                "commit_ms",
                commits == 0 ? null : (now.commitNanos - before.commitNanos) / 1e6 / commits);
        row.put("disk_free_bytes", diskFreeBytes);
        if (rows.size() == STEPS_KEPT) {
            rows.removeFirst();
        }
        rows.add(row);
        before = now;
        lastStep = step;
    }

    public synchronized List<Map<String, @Nullable Object>> rows() {
        return List.copyOf(rows);
    }
}
