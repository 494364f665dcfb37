package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.owner.Annulment;
import dev.mainstay.sql.txn.owner.LockLoss;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Threads;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Commits one transaction under the protection of its locks, and retries if the leader changes
/// meanwhile. Runs on the session's thread.
final class TransactionCommit {
    /// The most terms in which one commit is tried.
    private static final int TERMS_MAX = 5;

    /// How often a commit is proposed whose conflicts may be false; see [RangeValidation].
    private static final int TRIES_MAX = 10;

    private final ReplicatedStore store;
    private final LocalTransactionIds ids;
    private final DatabaseWideKeys attempts;
    private final Transaction transaction;
    private final @Nullable TransactionKeys keys;

    /// Null unless the commit goes into the log under the id of an idempotency key.
    private DatabaseWideKeys.@Nullable Attempt attempt;

    /// Whether the client has chosen not to wait for a majority.
    private final boolean isAsync;

    /// @param keys null unless the client has given the transaction an idempotency key
    TransactionCommit(
            ReplicatedStore store,
            LocalTransactionIds ids,
            DatabaseWideKeys attempts,
            Transaction transaction,
            @Nullable TransactionKeys keys,
            boolean isAsync) {
        this.store = store;
        this.ids = ids;
        this.attempts = attempts;
        this.transaction = transaction;
        this.keys = keys;
        attempt = keys == null ? null : keys.databaseWide;
        this.isAsync = isAsync;
    }

    /// Commits the transaction, and ends it even if the commit fails.
    ///
    /// @param log proposes the effects and waits for the verdict
    void run(Function<Effects, CommitResult> log) {
        // A statement that was cancelled within a savepoint must not fail the commit.
        transaction.locks.beginStatement();
        boolean isCommitted = false;
        try {
            var effects = transaction.effects();
            if (effects != null || (keys != null && keys.isRecordedWithoutChanges())) {
                var own = effects == null ? new Effects(0, List.of(), List.of()) : effects;
                propose(keys == null ? own : keys.addTo(own), log);
            } else {
                transaction.locks.checkAtEnd();
                transaction.session.checkKept();
            }
            if (effects == null || attempt != null) {
                // The log does not know the transaction by this id.
                ids.end(transaction.number.known(), TransactionStatus.COMMITTED);
            }
            isCommitted = true;
        } catch (SqlException e) {
            throw failed(e);
        } finally {
            end(isCommitted);
        }
    }

    private void end(boolean isCommitted) {
        try {
            transaction.end();
            ids.end(transaction.number.known());
            if (isCommitted) {
                transaction.predecessors().awaitRelease();
            }
        } finally {
            if (transaction.queuedCommit != null) {
                transaction.queuedCommit.end(isCommitted);
            }
        }
    }

    private TxnId id() {
        return attempt == null ? new TxnId(0, transaction.number.get()) : attempt.id();
    }

    private void propose(Effects effects, Function<Effects, CommitResult> log) {
        if (transaction.recency().isLocal()) {
            store.replay().checkIsNewest();
        }
        if (transaction.number.isPublished()) {
            // The command could overtake a predecessor, and cannot be proposed again.
            var _ = transaction.predecessors().await();
            if (store.term() != 0 && !isAsync) {
                // A leader that was frozen must learn of its successor before it names a term.
                store.tryCatchUp(store.timeout());
            }
        }
        var ranges = transaction.readSet().ranges;
        var snapshots = transaction.snapshots();
        var snapshot = ranges.isEmpty() || snapshots.isExpired() ? null : snapshots.view();
        try (var validation = new RangeValidation(store, ranges, snapshot)) {
            for (int i = 1; !tryCommit(effects, validation, log); i++) {
                // The command may have overtaken a predecessor that had to be sent again.
                boolean mayBeFalse =
                        transaction.predecessors().await() || validation.mayBeFalseConflict();
                if (i == TRIES_MAX || !mayBeFalse || !takeNextId()) {
                    throw conflict();
                }
            }
        }
    }

    /// Returns false if the log has reported a conflict of the commit itself.
    private boolean tryCommit(
            Effects effects, RangeValidation validation, Function<Effects, CommitResult> log) {
        if (!IntentStaging.isNeeded(effects, attempt == null, store)) {
            try {
                return proposeInAnyTerm(effects, validation, log);
            } catch (SqlException e) {
                // A few keys may replace more than one entry can, which only the log finds out.
                if (e.state() != SqlState.PROGRAM_LIMIT_EXCEEDED || !takeNextId()) {
                    throw e;
                }
            }
        }
        return proposeWithIntents(effects, validation, log);
    }

    /// Stages before the commit gets its lock term, and only once: intents outlast a change of
    /// leader.
    private boolean proposeWithIntents(
            Effects effects, RangeValidation validation, Function<Effects, CommitResult> log) {
        // An intent must not get in the way of a predecessor that has yet to write its row.
        var _ = transaction.predecessors().await();
        var staging = new IntentStaging(store);
        try {
            // A long validation comes first, because the leader discards intents that do not grow.
            var rest = validation.advance() ? staging.stage(effects) : null;
            if (rest == null) {
                throw conflict();
            }
            return proposeInAnyTerm(rest, validation, log);
        } finally {
            staging.discard();
        }
    }

    private boolean proposeInAnyTerm(
            Effects effects, RangeValidation validation, Function<Effects, CommitResult> log) {
        for (int i = 1; ; i++) {
            if (!validation.advance()) {
                throw conflict();
            }
            var id = id();
            var whole = transaction.predecessors().addTo(effects);
            long term =
                    transaction.locks.lockTerm(
                            transaction.session.inCluster, transaction.number.get(), id);
            var result = log.apply(whole.validatedUpTo(validation.revision()).under(id, term));
            if (result != CommitResult.WRONG_TERM) {
                return result == CommitResult.COMMITTED;
            }
            // The predecessors need the same rows from the next leader.
            var _ = transaction.predecessors().await();
            if (i == TERMS_MAX || !takeNextId()) {
                throw LockLoss.error();
            }
        }
    }

    /// Takes a new id after the log has refused the commit, as when another node leads; the log
    /// remembers the refusal under the old id. Returns false if the commit cannot be proposed
    /// again.
    private boolean takeNextId() {
        if (attempt == null) {
            long refused = transaction.number.known();
            boolean hasNew = transaction.number.discard();
            ids.end(refused);
            return hasNew;
        }
        var renewed = attempts.renew(attempt);
        attempt = renewed == null ? attempt : renewed;
        return renewed != null;
    }

    private SqlException conflict() {
        return transaction.isolation() == Isolation.SERIALIZABLE
                ? ReadSet.readsChanged()
                : ReadSet.concurrentChange("update");
    }

    private SqlException failed(SqlException error) {
        if (error.state() != SqlState.TRANSACTION_RESOLUTION_UNKNOWN) {
            ids.end(transaction.number.known(), TransactionStatus.ABORTED);
            return keys == null ? error : keys.explain(error);
        }
        if (attempt == null) {
            ids.end(transaction.number.known(), TransactionStatus.IN_PROGRESS);
        }
        keepLocksUntilDecided();
        return keys == null
                ? error
                : error.withDetail(
                                "The transaction with this idempotency key may have been"
                                        + " committed.")
                        .withHint(keys.question() + " tells.");
    }

    /// Keeps the locks until the commit is annulled or known to be applied, since it may still take
    /// effect.
    private void keepLocksUntilDecided() {
        var owner = transaction.locks.detach();
        if (owner == null) {
            return;
        }
        var id = id();
        var decided = transaction.session.beginCommit();
        var queued = transaction.queuedCommit;
        transaction.queuedCommit = null;
        Threads.virtual("sql-undecided")
                .start(() -> {
                    try {
                        Annulment.await(store, id, owner);
                    } finally {
                        owner.release();
                        decided.complete(true);
                        if (queued != null) {
                            queued.end(store.status(id) == TransactionStatus.COMMITTED);
                        }
                    }
                });
    }
}
