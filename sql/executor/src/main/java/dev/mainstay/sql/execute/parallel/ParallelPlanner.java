package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Gather;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether a step runs in parallel, and with how many workers and ranges.
public final class ParallelPlanner {

    private static final int BLOCK_BYTES = 8192;

    /// About what a row and an index entry take in PostgreSQL, whose thresholds are in bytes.
    private static final int ROW_BYTES = 100;

    private static final int ENTRY_BYTES = 32;

    /// About what a group or a hashed row takes on the heap, besides its values.
    private static final int HASHED_BYTES = 150;

    /// Several ranges for each thread even out their speeds.
    private static final int RANGES_PER_THREAD = 8;

    /// A range should be worth its start, and end soon enough for another node to answer in time.
    private static final double RANGE_BYTES_MIN = 4 << 20;

    private static final double RANGE_BYTES_MAX = 64 << 20;
    private static final int RANGES_MAX = 1024;

    /// A range should have this many rows for each group, or combining costs more than it saves.
    private static final int ROWS_PER_GROUP = 4;

    private ParallelPlanner() {}

    /// Returns how to run the steps below an aggregate or a sort in parallel, or null to run them
    /// serially.
    public static @Nullable Gather plan(Plan step, Execution execution) {
        var fragment = Fragment.of(step);
        if (fragment == null
                || fragment.divided().size() > RANGES_MAX
                || !isShareable(fragment, execution)) {
            return null;
        }
        var env = execution.env();
        int perGather = (int) number(env, "max_parallel_workers_per_gather");
        if (perGather == 0) {
            return null;
        }
        var bytes = fragment.divided().stream().mapToDouble(scan -> bytes(scan, env)).toArray();
        double total = Arrays.stream(bytes).sum();
        boolean isFetched = fragment.divided().stream().anyMatch(ParallelPlanner::isSecondary);
        long least =
                number(
                        env,
                        isFetched
                                ? "min_parallel_index_scan_size"
                                : "min_parallel_table_scan_size");
        if (bytes.length == 0
                || total < Thresholds.of(least * BLOCK_BYTES, 0)
                || !fits(fragment, execution)
                || !FragmentSafety.isSafe(fragment, execution)) {
            return null;
        }
        int workers = Math.min(perGather, workersMax(env));
        var nodes = nodes(fragment, execution);
        int threads = (1 + workers) * (1 + nodes.size());
        if (threads == 1) {
            return null;
        }
        int count = rangeCount(fragment, total, threads);
        var ranges =
                Arrays.stream(bytes)
                        .mapToObj(
                                own -> (int) Math.ceil(count * (own + 1) / (total + bytes.length)))
                        .toList();
        return new Gather(fragment, workers, nodes, ranges);
    }

    /// Returns whether other threads can read the fragment's tables as the transaction would.
    static boolean isShareable(Fragment fragment, Execution execution) {
        for (var scans : List.of(fragment.divided(), fragment.lookups())) {
            for (var scan : scans) {
                if (!execution.tables().isShareable(scan, execution)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Returns how many workers may be running on this node when a statement starts another.
    static int workersMax(Env env) {
        return (int)
                Math.min(number(env, "max_parallel_workers"), ParallelWorkers.processors() - 1);
    }

    static long number(Env env, String setting) {
        return Long.parseLong(Objects.requireNonNull(env.session().backend().rawSetting(setting)));
    }

    private static boolean isSecondary(Plan scan) {
        return scan instanceof Plan.IndexScan by && !by.index().holdsRows();
    }

    private static double bytes(Plan scan, Env env) {
        if (scan instanceof Plan.IndexScan) {
            return scan.cost().rows() * (isSecondary(scan) ? ENTRY_BYTES : ROW_BYTES);
        }
        var table = Fragment.table(scan);
        var analyzed = env.catalog().statistics(table.oid());
        // The store compresses, so its own estimate is too low for most tables.
        return Math.max(
                (double) env.engine().sizes().roughBytes(table),
                analyzed == null ? 0.0 : (double) analyzed.rows() * ROW_BYTES);
    }

    /// Returns whether the hash tables may fit into memory, since a range never spills. The number
    /// of groups is only a guess unless the keys are columns.
    private static boolean fits(Fragment fragment, Execution execution) {
        long limit = Thresholds.of(execution.memory().hashWork(), Long.MAX_VALUE);
        if (fragment.top() instanceof Plan.Aggregate groups
                && groups.keys().stream().allMatch(Expr.Slot.class::isInstance)
                && hashedBytes(groups) > (double) limit) {
            return false;
        }
        return fragment.joins().stream().allMatch(join -> hashedBytes(join.right()) <= 2.0 * limit);
    }

    private static double hashedBytes(Plan plan) {
        return plan.cost().rows() * (HASHED_BYTES + plan.cost().width());
    }

    /// Returns the members that may help. Each would have to build the tables of hash joins for
    /// itself, and none knows the transaction's changes to the catalog.
    private static List<String> nodes(Fragment fragment, Execution execution) {
        var env = execution.env();
        return "on".equals(env.setting("ha.parallel_nodes"))
                        && fragment.joins().isEmpty()
                        && !execution.transaction().hasId()
                ? env.engine().scanHelpers().members()
                : List.of();
    }

    private static int rangeCount(Fragment fragment, double bytes, int threads) {
        double count =
                Math.clamp(
                        bytes / RANGE_BYTES_MIN,
                        2.0 * threads,
                        (double) RANGES_PER_THREAD * threads);
        count = Math.max(count, bytes / RANGE_BYTES_MAX);
        if (fragment.top() instanceof Plan.Aggregate groups
                && groups.keys().stream().allMatch(Expr.Slot.class::isInstance)
                && !groups.keys().isEmpty()) {
            count =
                    Math.min(
                            count,
                            Math.max(
                                    threads,
                                    groups.input().cost().rows()
                                            / groups.cost().rows()
                                            / ROWS_PER_GROUP));
        }
        // Halving gives ranges of equal size only if their number is a power of two.
        return Math.min(RANGES_MAX, Integer.highestOneBit(2 * (int) count - 1));
    }
}
