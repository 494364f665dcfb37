package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogCache;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.spill.TempFileQuota;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the work for a client's message so that any [Interrupts#check] can abort it: for a cancel
/// request, for `statement_timeout`, or because the node needs its memory. Used by the session's
/// thread, except for the methods of [HeapUser.Owner].
public final class InterruptScope implements HeapUser.Owner, ClusterWait.Waiter {

    private static final int MEASURED_OBJECTS_MAX = 1_000_000;

    private final SessionContext context;
    private final HeapUser heap;
    private final TempFileQuota files;
    private final Runnable handler = this::handleInterrupts;
    private final BooleanSupplier isAwaited = this::isAwaited;

    /// Objects that the running statement references only from its stack; see [#hold].
    private final List<Object> held = new ArrayList<>();

    /// Volatile: written by the watchdog before it terminates the session.
    private volatile boolean hasOverdueSnapshot;

    /// What the last statement has left of its `statement_timeout`; null without a timeout.
    private @Nullable Duration timeLeft;

    /// When the waits of the running implicit commit time out, if they do.
    private @Nullable Deadline commitDeadline;

    InterruptScope(SessionContext context) {
        this.context = context;
        files =
                new TempFileQuota(
                        context.node.transactions().tempDirectory(),
                        () -> context.settings.limits().tempFileKilobytes(),
                        context.counters.tempFiles,
                        context.counters.tempBytes);
        files.onClose(context.log::tempFile);
        this.heap = NodeHeap.OF_PROCESS.register(this);
    }

    /// Runs the work. After a failure it counts as running until [#end], since its transaction
    /// still holds memory.
    void run(Runnable work) {
        heap.begin();
        var outer = Interrupts.setHandler(handler);
        var outerWaiter = ClusterWait.setWaiter(this);
        var outerFiles = TempFileQuota.setCurrent(files);
        var outerExemption = BackgroundPacer.exemptWhile(isAwaited);
        try {
            work.run();
        } catch (StackOverflowError | OutOfMemoryError e) {
            throw SqlException.of(e);
        } finally {
            Interrupts.setHandler(outer);
            ClusterWait.setWaiter(outerWaiter);
            TempFileQuota.setCurrent(outerFiles);
            BackgroundPacer.exemptWhile(outerExemption);
            held.clear();
        }
        end();
    }

    void end() {
        heap.end();
        if (context.block.begun() == null && context.portals.isEmpty()) {
            files.closeLeftovers();
        }
    }

    void leaveThread() {
        heap.leaveThread();
    }

    /// Like [#run], for work that counts as one statement for cancellation and timeout.
    public void runTimed(Runnable work) {
        run(() ->
                timed(() -> {
                    work.run();
                    return work;
                }));
    }

    <T> T timed(Supplier<T> work) {
        var timeout = startTimeout();
        try {
            heap.checkQuota();
            Interrupts.check();
            return work.get();
        } finally {
            endTimeout(timeout);
        }
    }

    /// Starts `statement_timeout`, begins to accept cancel requests, and waits for admission.
    @Nullable ScheduledFuture<?> startTimeout() {
        context.cancellation.begin();
        var timeout = scheduleTimeout();
        var state = context.block.state();
        try {
            // A failed block can only be rolled back, which must not time out in the queue.
            if (state != TransactionBlock.State.FAILED) {
                context.admission.enter(state != TransactionBlock.State.IDLE);
            }
        } catch (RuntimeException | Error e) {
            endTimeout(timeout);
            throw e;
        }
        return timeout;
    }

    private @Nullable ScheduledFuture<?> scheduleTimeout() {
        long millis = context.settings.limits().statementTimeoutMillis();
        return millis == 0
                ? null
                : context.node
                        .timer()
                        .schedule(
                                () -> context.cancellation.request(Cancellation.BY_TIMEOUT),
                                millis,
                                TimeUnit.MILLISECONDS);
    }

    void endTimeout(@Nullable ScheduledFuture<?> timeout) {
        context.cancellation.end();
        held.clear();
        timeLeft = null;
        if (timeout != null) {
            timeLeft = Duration.ofNanos(timeout.getDelay(TimeUnit.NANOSECONDS));
            timeout.cancel(false);
        }
    }

    /// Commits the implicit transaction. The rest of the last statement's timeout limits each
    /// [ClusterWait] of the commit. As in PostgreSQL, it does not limit what the commit computes.
    void commitImplicit() {
        context.cancellation.beginCommit();
        commitDeadline = timeLeft == null ? null : Deadline.in(timeLeft);
        try {
            context.commit();
        } finally {
            commitDeadline = null;
            context.cancellation.end();
        }
    }

    @Override
    public void checkWait() {
        Interrupts.check();
        if (commitDeadline != null && commitDeadline.hasPassed() && !Interrupts.areHeld()) {
            throw new SqlException(SqlState.QUERY_CANCELED, Cancellation.BY_TIMEOUT);
        }
    }

    /// Lets [#measure] find what `root` refers to, until the statement ends. This only sharpens the
    /// choice of a victim: memory that is not found is charged by allocation.
    void hold(Object root) {
        held.add(root);
    }

    @Override
    public @Nullable WaitEvent show(@Nullable WaitEvent event) {
        var before = context.waitEvent;
        context.waitEvent = event;
        context.cancellation.waiting = event == null ? null : Thread.currentThread();
        return before;
    }

    private boolean isAwaited() {
        return context.node.transactions().locks().isBlocking(context.processId);
    }

    private void handleInterrupts() {
        heap.check();
        context.cancellation.checkReason();
        context.admission.check();
    }

    /// Puts the real reason into a cancellation error, since a wait that [#wake] ended does not
    /// know it.
    SqlException explain(SqlException error) {
        return heap.isStopped() && error.state() == SqlState.QUERY_CANCELED
                ? HeapUser.stopped()
                : context.cancellation.explain(error);
    }

    /// Any thread.
    void noteOverdueSnapshot() {
        hasOverdueSnapshot = true;
    }

    public @Nullable SqlException eviction() {
        var timeout = context.block.timeout.error();
        if (timeout != null) {
            return timeout;
        }
        if (context.locks.isEndingSession) {
            return HeldAdvisoryLocks.lost();
        }
        if (hasOverdueSnapshot) {
            return new SqlException(
                    SqlState.SNAPSHOT_TOO_OLD,
                    "terminating connection because its snapshot keeps a full disk from freeing"
                            + " space");
        }
        if (context.inbox.isOverflowed()) {
            return new SqlException(
                    SqlState.OUT_OF_MEMORY,
                    "terminating connection because too many notifications wait for it");
        }
        return heap.isTerminated()
                ? new SqlException(
                                SqlState.OUT_OF_MEMORY,
                                "terminating connection because the node is out of memory")
                        .withDetail("The session held the most memory when the node ran short.")
                : null;
    }

    @Override
    public DeepSize.Size measure() {
        var shared = DeepSize.parts(context.node);
        return DeepSize.of(
                context,
                object ->
                        shared.contains(object)
                                || object instanceof NodeHeap
                                || (object instanceof SessionContext other
                                        && other.processId != context.processId)
                                || object instanceof CatalogSnapshot
                                || object instanceof CatalogCache
                                || object instanceof CatalogReads
                                || object instanceof PgType,
                MEASURED_OBJECTS_MAX);
    }

    @Override
    public void wake() {
        context.wake();
    }

    @Override
    public void terminate() {
        context.client.terminate();
    }

    void close() {
        heap.close();
        files.closeLeftovers();
    }
}
