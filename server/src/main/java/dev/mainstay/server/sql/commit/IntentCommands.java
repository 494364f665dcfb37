package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the commands that stage, fold and discard the intents of large transactions.
/// Thread-safe.
///
/// A node has one staging or folding command in flight at a time, since an entry executes only one.
/// So a short transaction waits for one such command at most.
final class IntentCommands {
    private static final Logger LOG = LoggerFactory.getLogger(IntentCommands.class);

    private static final int FOLD_KEYS = Thresholds.of(2_500, 10);

    /// What a folded key counts for in the pacing.
    private static final long FOLDED_KEY_BYTES = 210;

    /// A transaction begins to stage only while fewer transactions are unfolded, because each of
    /// them slows down reads.
    private static final int UNFOLDED_MAX = 4;

    /// A smaller command costs no more than a short transaction.
    static final long BUDGETED_BYTES_MIN = 8 << 10;

    /// Uncommitted intents that have not grown for this long belong to a node that has failed.
    private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Gateway gateway;
    private final LongConsumer pacing;
    private final Duration timeout;
    private final Semaphore turn = new Semaphore(1, true);
    private final AtomicBoolean isFolding = new AtomicBoolean();

    /// The uncommitted transactions at the last [#runUpkeep], by number. That thread only.
    private Map<Long, Progress> staging = Map.of();

    /// A transaction's number of parts, and when that number was first seen.
    private record Progress(int parts, long nanos) {}

    /// @param pacing waits until the members can take so many bytes
    IntentCommands(Gateway gateway, LongConsumer pacing, Duration timeout) {
        this.gateway = gateway;
        this.pacing = pacing;
        this.timeout = timeout;
    }

    /// See `ReplicatedStore.stageIntents`.
    Verdict stage(long txn, int part, List<Intent> intents, long bytes) {
        BooleanSupplier mustFold = () -> part == 0 && unfolded().size() >= UNFOLDED_MAX;
        while (true) {
            awaitTurn();
            try {
                if (mustFold.getAsBoolean()) {
                    // The oldest transaction might take minutes.
                    foldNext(Comparator.comparingInt(IntentSet::parts));
                }
                // The transaction that has made room uses it in the same turn, before others can.
                if (!mustFold.getAsBoolean()) {
                    return propose(
                            () ->
                                    new StageIntents(
                                            gateway.newId(), gateway.since(), txn, part, intents),
                            bytes);
                }
            } finally {
                turn.release();
            }
        }
    }

    void discard(long txn) {
        var command = new DiscardIntents(gateway.newId(), gateway.since(), txn);
        gateway.write(command, Deadline.in(timeout), _ -> {});
    }

    /// On the leader, folds what is committed and discards what is abandoned. Called by one thread
    /// at a time.
    void runUpkeep(long nowNanos) {
        startFolding();
        var seen = new HashMap<Long, Progress>();
        for (var set : gateway.store().intentSets()) {
            if (set.isCommitted() || gateway.leadingTerm() == 0) {
                continue;
            }
            var last = staging.get(set.txn());
            if (last == null || last.parts != set.parts()) {
                last = new Progress(set.parts(), nowNanos);
            } else if (nowNanos - last.nanos > ABANDONED_NANOS) {
                discard(set.txn());
            }
            seen.put(set.txn(), last);
        }
        staging = seen;
    }

    /// Starts a thread that folds all committed intents, if this node leads and has no such thread.
    private void startFolding() {
        if (isFoldDue() && isFolding.compareAndSet(false, true)) {
            Thread.ofVirtual().name("sql-fold").start(this::foldAll);
        }
    }

    private void foldAll() {
        try {
            while (isFoldDue()) {
                awaitTurn();
                try {
                    foldNext(Comparator.comparingLong(IntentSet::revision));
                } finally {
                    turn.release();
                }
            }
        } catch (SqlException | IllegalStateException e) {
            // No majority answers, the disk is full, or the node has closed its store.
            LOG.debug("intents are folded later", e);
        } finally {
            isFolding.set(false);
        }
    }

    private boolean isFoldDue() {
        return !unfolded().isEmpty() && gateway.leadingTerm() != 0;
    }

    private List<IntentSet> unfolded() {
        return gateway.store().intentSets().stream().filter(IntentSet::isCommitted).toList();
    }

    /// Folds some intents of the transaction that is first in `order`. The caller has the turn, or
    /// else all waiting sessions would choose the same transaction.
    private void foldNext(Comparator<IntentSet> order) {
        var first = unfolded().stream().min(order);
        if (first.isPresent()) {
            long txn = first.get().txn();
            int keys = BackgroundPacer.rowsPerCommand(FOLD_KEYS);
            var _ =
                    propose(
                            () -> new FoldIntents(gateway.newId(), gateway.since(), txn, keys),
                            keys * FOLDED_KEY_BYTES);
        }
    }

    private Verdict propose(Supplier<Command> command, long bytes) {
        pacing.accept(bytes);

        long began = System.nanoTime();
        var outcome = new RetriedCommand(gateway, command.get(), timeout).await();
        if (bytes >= BUDGETED_BYTES_MIN) {
            BackgroundPacer.paceCommand(System.nanoTime() - began);
        }
        return CommitVerdicts.ofPart(outcome);
    }

    private void awaitTurn() {
        Interrupts.check();
        var _ =
                ClusterWait.withoutDeadline(WaitEvent.BULK_PACING)
                        .until(nanos -> turn.tryAcquire(nanos, TimeUnit.NANOSECONDS));
    }
}
