package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Gather;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The input of an aggregate or a top-N sort that runs in parallel; PostgreSQL's counterpart is
/// `nodeGather.c`. Belongs to the session's thread, which computes ranges like any worker.
///
/// It returns the results of the ranges **in key order**, whoever has computed them. For a range
/// without a result it returns the range's ordinary input rows, which the step above accepts too.
/// So the step gives the rows and the error that it would give serially.
public final class GatherRows implements Rows {

    private final Gather gather;
    private final Fragment fragment;
    private final FragmentSteps steps;
    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final List<Range> ranges = new ArrayList<>();
    private final List<RangeRun> runs = new ArrayList<>();
    private final List<Future<?>> workers = new ArrayList<>();
    private RangeQueue queue = new RangeQueue(0, 0);
    private boolean hasBegun;
    private int nextRange;

    /// The rest of the current range: either its result or its ordinary rows.
    private Iterator<@Nullable Object[]> computed = Collections.emptyIterator();

    private @Nullable Rows serial;
    private @Nullable Execution serialFork;

    /// @param scan the position among the fragment's divided scans
    private record Range(int scan, KeyRange keys) {}

    public GatherRows(Gather gather, FragmentSteps steps, Execution execution) {
        this.gather = gather;
        this.steps = steps;
        this.execution = execution;
        fragment = gather.fragment();
        actual = execution.statistics(fragment.top());
        if (actual != null) {
            actual.gather = gather;
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            if (split() && steps.buildJoins(execution)) {
                launch();
            } else {
                ranges.clear();
                readSerially(execution);
            }
        }
        while (true) {
            var row = serial != null ? serial.next() : computed.hasNext() ? computed.next() : null;
            if (row != null) {
                return row;
            }
            closeSerial();
            if (nextRange == ranges.size()) {
                stopWorkers();
                return null;
            }
            advance(nextRange++);
        }
    }

    /// Divides the scans. Returns false if they cannot be divided now.
    private boolean split() {
        if (!ParallelPlanner.isShareable(fragment, execution)) {
            return false;
        }
        fragment.lookups().forEach(scan -> execution.tables().split(scan, 0, execution));
        for (int i = 0; i < fragment.divided().size(); i++) {
            var parts =
                    execution
                            .tables()
                            .split(fragment.divided().get(i), gather.ranges().get(i), execution);
            if (parts.isEmpty()) {
                return false;
            }
            for (var keys : parts) {
                ranges.add(new Range(i, keys));
            }
        }
        return true;
    }

    private void launch() {
        var env = execution.env();
        var started = new RangeQueue(ranges.size(), execution.memory().hashWork());
        queue = started;
        try {
            for (int i = 0; i < ranges.size(); i++) {
                int range = i;
                var own =
                        new WorkerEnv(
                                execution.formats(),
                                env.statementMicros(),
                                env.catalog(),
                                () -> started.isUnwanted(range));
                runs.add(
                        new RangeRun(
                                own,
                                fork(range, own, execution.memory().share(1 + gather.workers())),
                                steps));
            }
        } catch (SqlException _) {
            // Compiling has needed the session, or has met an error that the serial run will
            // report.
            started.stop();
            return;
        }
        if (!gather.nodes().isEmpty()) {
            askNodes();
        }
        for (int i = 0; i < gather.workers(); i++) {
            var worker =
                    env.engine().workers().tryStart(ParallelPlanner.workersMax(env), this::work);
            if (worker != null) {
                workers.add(worker);
            }
        }
        if (actual != null) {
            actual.workers = workers.size();
        }
    }

    private Execution fork(int range, Env env, StatementMemory memory) {
        var scan = fragment.divided().get(ranges.get(range).scan);
        var transaction = execution.transaction();
        var view = transaction.snapshots().view();
        var tables =
                execution
                        .tables()
                        .at(
                                PastState.of(view, view.position().revision()),
                                transaction.databaseOid(),
                                transaction.counts,
                                scan,
                                ranges.get(range).keys);
        return execution.fork(env, tables, memory, steps.opener(scan));
    }

    /// Runs on a worker's thread.
    private void work() {
        try {
            for (int range = queue.claimForWorker(); range >= 0; range = queue.claimForWorker()) {
                queue.finish(range, runs.get(range).run(), false);
            }
        } catch (Error e) {
            queue.stop();
            throw e;
        }
    }

    /// Starts a thread for each request that may be in flight. Nobody waits for these threads to
    /// end, so they use nothing that [#close] changes.
    private void askNodes() {
        var request = RangeRequest.encode(fragment, execution);
        if (request == null) {
            return;
        }
        var helpers = execution.env().engine().scanHelpers();
        int awaited =
                "off".equals(execution.env().setting("parallel_leader_participation")) ? 1 : 0;
        var all = List.copyOf(ranges);
        var asked = queue;
        for (int i = 0; i < gather.nodes().size(); i++) {
            var node = gather.nodes().get(i);
            int start = (i + 1) * all.size() / (gather.nodes().size() + 1);
            Runnable lane =
                    () -> {
                        try {
                            ask(
                                    asked,
                                    start,
                                    range ->
                                            RangeRequest.send(
                                                    helpers,
                                                    node,
                                                    request,
                                                    all.get(range).scan,
                                                    all.get(range).keys));
                        } finally {
                            asked.addAwaited(-awaited);
                        }
                    };
            for (int count = 0; count <= gather.workers(); count++) {
                asked.addAwaited(awaited);
                try {
                    SqlThreads.execute("sql-scan-range", lane);
                } catch (SqlException _) {
                    // The system has no thread left, so this node reads the ranges.
                    asked.addAwaited(-awaited);
                }
            }
        }
    }

    /// Has one node compute ranges until it declines one.
    private static void ask(
            RangeQueue queue, int start, IntFunction<@Nullable List<@Nullable Object[]>> node) {
        for (int range = queue.claimForNode(start); range >= 0; range = queue.claimForNode(start)) {
            var rows = node.apply(range);
            if (rows == null) {
                queue.release(range);
                return;
            }
            queue.finish(range, rows, true);
        }
    }

    /// Makes a range the current one. Computes other ranges while this one is not ready.
    private void advance(int range) {
        while (!queue.isReady()) {
            int claimed = queue.claim();
            if (claimed >= 0) {
                queue.finish(claimed, runs.get(claimed).run(), false);
            } else {
                var _ =
                        ClusterWait.withoutDeadline(WaitEvent.EXECUTE_GATHER)
                                .until(_ -> {
                                    queue.awaitHead();
                                    return true;
                                });
            }
            execution.env().checkCancelled();
        }
        var result = queue.take();
        if (result == null) {
            stopWorkers();
            serialFork = fork(range, execution.env(), execution.memory());
            readSerially(serialFork);
            return;
        }
        computed = result.rows().iterator();
        if (!result.isRemote()) {
            execution.addStatistics(runs.get(range).execution);
        } else if (actual != null) {
            actual.remoteRanges++;
        }
    }

    private void readSerially(Execution in) {
        serial = in.open(fragment.input());
        if (actual != null) {
            actual.serialRanges++;
        }
    }

    private void stopWorkers() {
        queue.stop();
        workers.forEach(ParallelWorkers::awaitAbandoned);
        workers.clear();
    }

    private void closeSerial() {
        if (serial != null) {
            serial.close();
            serial = null;
        }
        if (serialFork != null) {
            serialFork.close();
            execution.addStatistics(serialFork);
            serialFork = null;
        }
    }

    @Override
    public void rewind() {
        close();
        hasBegun = false;
    }

    @Override
    public void close() {
        stopWorkers();
        closeSerial();
        ranges.clear();
        runs.clear();
        nextRange = 0;
        computed = Collections.emptyIterator();
    }
}
