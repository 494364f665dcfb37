package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Function;

/// The workers that help one DDL statement to read a table. Belongs to the session's thread.
///
/// As in a [RangeRun], a worker has no session and reports no error. Whatever goes wrong, the whole
/// attempt is abandoned, and the caller does the work again alone.
public final class MaintenanceWorkers implements AutoCloseable {
    private static final int BLOCK_BYTES = 8192;
    private static final long POLL_MILLIS = 10;

    /// PostgreSQL's tables take about this many times the space of the store's compressed files.
    private static final int COMPRESSION = 4;

    private final Execution execution;
    private final List<Future<?>> running = new ArrayList<>();

    /// Volatile: set by the thread that fails first, or by the session's.
    private volatile boolean isAbandoned;

    public MaintenanceWorkers(Execution execution) {
        this.execution = execution;
    }

    /// Returns how many workers should help to read a table and to evaluate these expressions.
    ///
    /// @param bytes the size of the rows in the store
    public static int count(Relation table, long bytes, List<Expr> expressions, Env env) {
        var option = table.options().get("parallel_workers");
        long least = ParallelPlanner.number(env, "min_parallel_table_scan_size") * BLOCK_BYTES;
        boolean isWanted =
                option == null
                        ? COMPRESSION * bytes >= Thresholds.of(least, 0)
                        : !option.equals("0");
        if (!isWanted || !expressions.stream().allMatch(FragmentSafety::isSafe)) {
            return 0;
        }
        long wanted = ParallelPlanner.number(env, "max_parallel_maintenance_workers");
        if (option != null && option.matches("\\d{1,4}")) {
            wanted = Math.min(wanted, Integer.parseInt(option));
        }
        return (int) Math.min(wanted, ParallelPlanner.workersMax(env));
    }

    /// Starts a worker if the node has one to spare.
    ///
    /// @param prepare runs on the calling thread with the worker's execution, and returns the work
    public void tryStart(Function<Execution, Runnable> prepare) {
        var env = execution.env();
        var own =
                new WorkerEnv(
                        execution.formats(),
                        env.statementMicros(),
                        env.catalog(),
                        () -> isAbandoned);
        var fork =
                execution.fork(
                        own,
                        execution.tables(),
                        execution.memory().share(ParallelWorkers.processors()),
                        (_, _) -> {
                            throw own.abandon();
                        });
        var work = prepare.apply(fork);
        own.dropCatalog();
        var worker =
                env.engine()
                        .workers()
                        .tryStart(ParallelPlanner.workersMax(env), () -> run(work, own, fork));
        if (worker != null) {
            running.add(worker);
        }
    }

    private void run(Runnable work, WorkerEnv env, Execution fork) {
        var outer = Interrupts.setHandler(env::checkCancelled);
        try (fork) {
            work.run();
            // A function may have caught the error that abandoned the work.
            env.checkCancelled();
        } catch (RuntimeException | Error _) {
            isAbandoned = true;
        } finally {
            Interrupts.setHandler(outer);
        }
    }

    public boolean isAbandoned() {
        return isAbandoned;
    }

    /// Waits for the workers, and returns whether all have done their work.
    public boolean await() {
        for (var worker : running) {
            while (!isAbandoned && !ParallelWorkers.await(worker, POLL_MILLIS)) {
                Interrupts.check();
                execution.env().checkCancelled();
            }
            if (!worker.isDone()) {
                return false;
            }
        }
        return !isAbandoned;
    }

    /// Stops the workers that still run, and waits for them.
    @Override
    public void close() {
        isAbandoned = true;
        running.forEach(ParallelWorkers::awaitAbandoned);
    }
}
