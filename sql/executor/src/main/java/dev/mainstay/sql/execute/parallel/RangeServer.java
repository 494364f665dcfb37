package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.TableAccess;
import dev.mainstay.sql.execute.store.PortableRows;
import dev.mainstay.sql.memory.ParallelWorkers;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Computes ranges for the parallel scans of other nodes. It reads this node's store as of the
/// asking statement's revision, and declines whenever it could not give exactly that statement's
/// rows. Thread-safe.
///
/// @param catalogs returns this node's newest catalog of a database
public record RangeServer(
        ReplicatedStore store,
        TableAccess tables,
        ParallelWorkers workers,
        IntFunction<CatalogView> catalogs,
        Function<Fragment, FragmentSteps> steps) {

    /// The longest that a range may take. The asking node cannot cancel it.
    public static final long TIMEOUT_MILLIS = 10_000;

    /// How long this node waits to reach the revision.
    private static final Duration LAG_MAX = Duration.ofMillis(200);

    /// Returns the answer to a [RangeRequest], or null to decline. Blocks.
    public byte @Nullable [] serve(byte[] request) {
        var in = new ByteSource(request);
        int database = in.int32();
        long revision = in.int64();
        try (var view = openAtLeast(revision)) {
            var catalog = catalogs.apply(database);
            // The catalog is at least as new as the view. So with the same epoch no table of the
            // plan has lost its rows.
            if (view.position().revision() < revision || catalog.epoch() != in.int64()) {
                return null;
            }
            var isLate = new AtomicBoolean();
            var run = open(in, PastState.of(view, revision), database, catalog, isLate);
            var answer = new AtomicReference<byte @Nullable []>();
            var worker =
                    workers.tryStart(
                            ParallelWorkers.processors(),
                            () -> {
                                var rows = run.run();
                                answer.set(rows == null ? null : RangeRequest.encodeRows(rows));
                            });
            if (worker != null && !ParallelWorkers.await(worker, TIMEOUT_MILLIS)) {
                isLate.set(true);
                ParallelWorkers.awaitAbandoned(worker);
            }
            return answer.get();
        }
    }

    private ReadView openAtLeast(long revision) {
        var deadline = Deadline.in(LAG_MAX);
        while (true) {
            var view = store.open();
            if (view.position().revision() >= revision || deadline.hasPassed()) {
                return view;
            }
            view.close();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private RangeRun open(
            ByteSource in,
            PastState state,
            int database,
            CatalogView catalog,
            AtomicBoolean isLate) {
        long statementMicros = in.int64();
        var memory =
                new StatementMemory(in.int64(), StatementMemory.USUAL_CEILING)
                        .share(ParallelWorkers.processors());
        int parameters = in.int32();
        var plan = PortableRows.decode(in.blob());
        var tuples = new PlanTuples(catalog);
        var fragment = Objects.requireNonNull(Fragment.of(tuples.decode(Plan.class, plan[0])));
        var scan = fragment.divided().get(in.int32());
        var keys = new KeyRange(Key.wrap(in.blob()), Key.wrap(in.blob()));
        var env =
                new WorkerEnv(
                        tuples.decode(Formats.class, plan[1]),
                        statementMicros,
                        catalog,
                        isLate::get);
        var execution =
                new Execution(
                        env,
                        null,
                        tables.at(state, database, new RelationCounts(), scan, keys),
                        new Object[0],
                        memory);
        var opened = steps.apply(fragment);
        execution.begin(parameters, opened.opener(scan));
        return new RangeRun(env, execution, opened);
    }
}
