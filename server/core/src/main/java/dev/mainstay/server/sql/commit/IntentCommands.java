package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.statemachine.apply.IntentSchedule;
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
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the commands that stage, fold and discard the intents of large transactions.
/// Thread-safe.
///
/// A node has only as many staging and folding commands in flight as one entry executes: one large
/// command, or several small ones. So a short transaction waits for one large command at most.
final class IntentCommands {
    private static final Logger LOG = LoggerFactory.getLogger(IntentCommands.class);

    /// An entry counts a fold as so many keys, however few its transaction has. So this is tiny
    /// whenever any threshold is: small transactions that stage would else commit one to an entry.
    private static final int FOLD_KEYS = Thresholds.areTiny() ? 10 : 2_500;

    /// What a folded key counts for in the pacing.
    private static final long FOLDED_KEY_BYTES = 210;

    /// A transaction begins to stage only while fewer transactions are unfolded, because each of
    /// them slows down reads. Those that one entry folds together count as one.
    private static final int UNFOLDED_MAX = 4;

    private static final int ALL_KEYS = IntentSchedule.SHARED_KEYS;

    /// How many transactions are folded at a time: one, unless the thresholds make a fold so small
    /// that several fit into half of an entry.
    private static final int FOLDS_PER_ENTRY = Math.max(1, ALL_KEYS / 2 / FOLD_KEYS);

    /// A smaller command costs no more than a short transaction.
    static final long BUDGETED_BYTES_MIN = 8 << 10;

    /// Uncommitted intents that have not grown for this long belong to a node that has failed.
    private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Gateway gateway;
    private final LongConsumer pacing;
    private final Duration timeout;

    /// Has a permit for each key that commands in flight may handle. A large command takes all.
    private final FifoPermits keysInFlight = new FifoPermits(ALL_KEYS);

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
        BooleanSupplier mustFold =
                () -> part == 0 && unfolded().size() >= UNFOLDED_MAX + FOLDS_PER_ENTRY - 1;
        int needed = permitsFor(bytes >= BUDGETED_BYTES_MIN ? ALL_KEYS : intents.size());
        while (true) {
            int permits = acquire(() -> mustFold.getAsBoolean() ? ALL_KEYS : needed);
            try {
                if (permits == ALL_KEYS && mustFold.getAsBoolean()) {
                    // The oldest transaction might take minutes.
                    foldNext(Comparator.comparingInt(IntentSet::parts));
                }
                // The transaction that has made room uses it at once, before others can.
                if (!mustFold.getAsBoolean()) {
                    keysInFlight.release(permits - needed);
                    permits = needed;
                    return propose(
                                    List.of(txn),
                                    _ ->
                                            new StageIntents(
                                                    gateway.newId(),
                                                    gateway.since(),
                                                    txn,
                                                    part,
                                                    intents),
                                    bytes)
                            .getFirst();
                }
            } finally {
                keysInFlight.release(permits);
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
            Threads.virtual("sql-fold").start(this::foldAll);
        }
    }

    private void foldAll() {
        try {
            while (isFoldDue()) {
                int permits = acquire(() -> permitsFor(FOLDS_PER_ENTRY * FOLD_KEYS));
                try {
                    foldNext(Comparator.comparingLong(IntentSet::revision));
                } finally {
                    keysInFlight.release(permits);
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

    /// Folds some intents of the transactions that are first in `order`. A session must hold all
    /// permits, or else all waiting sessions would choose the same transactions.
    private void foldNext(Comparator<IntentSet> order) {
        var first =
                unfolded().stream()
                        .sorted(order)
                        .limit(FOLDS_PER_ENTRY)
                        .map(IntentSet::txn)
                        .toList();
        if (!first.isEmpty()) {
            int keys = BackgroundPacer.rowsPerCommand(FOLD_KEYS);
            var _ =
                    propose(
                            first,
                            txn -> new FoldIntents(gateway.newId(), gateway.since(), txn, keys),
                            keys * FOLDED_KEY_BYTES);
        }
    }

    /// Proposes a command of `bytes` for each transaction, and then waits for all verdicts.
    private List<Verdict> propose(List<Long> txns, LongFunction<Command> command, long bytes) {
        pacing.accept(bytes * txns.size());
        long began = System.nanoTime();
        var proposed =
                txns.stream()
                        .map(txn -> new RetriedCommand(gateway, command.apply(txn), timeout))
                        .toList();
        var outcomes = proposed.stream().map(RetriedCommand::await).toList();
        if (bytes >= BUDGETED_BYTES_MIN) {
            BackgroundPacer.paceCommand(System.nanoTime() - began);
        }
        return outcomes.stream().map(CommitVerdicts::ofPart).toList();
    }

    private static int permitsFor(int keys) {
        return Math.min(keys, ALL_KEYS);
    }

    private int acquire(IntSupplier permits) {
        Interrupts.check();
        return keysInFlight.acquire(permits, WaitEvent.BULK_PACING);
    }
}
