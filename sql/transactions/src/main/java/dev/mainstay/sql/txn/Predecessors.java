package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The commits whose rows a transaction has updated before the log has decided them: see
/// [EarlyLockRelease]. Belongs to the session's thread.
///
/// Two invariants hold while a predecessor is pending. Only a statement that runs in [#speculate]
/// reads the transaction's rows. And the transaction's command expects each such row as its
/// predecessor wrote it, so the state machine refuses the command unless the predecessor committed.
public final class Predecessors {

    /// The most rows that one transaction takes early. They stay on the heap until it ends.
    private static final int ROWS_MAX = 64;

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private final Transaction transaction;
    private final List<Pending> pending = new ArrayList<>(0);

    /// The expectations of the rows whose predecessors have committed.
    private final List<Expect> settled = new ArrayList<>(0);

    private boolean isSpeculating;

    private record Pending(Key row, QueuedCommit commit) {

        StoredValue version() {
            return new StoredValue(commit.value(row), 0, 0);
        }
    }

    Predecessors(Transaction transaction) {
        this.transaction = transaction;
    }

    /// Runs a statement that shows its client nothing of the rows that it reads, and that may
    /// therefore use [#lockEarly]. An error may show a row, so it first waits for the predecessors.
    public <T> T speculate(Supplier<T> statement) {
        isSpeculating = true;
        try {
            return statement.get();
        } catch (SqlException e) {
            if (!e.isInterrupt() && !transaction.dryRun.isRunning()) {
                var _ = await();
            }
            throw e;
        } finally {
            isSpeculating = false;
        }
    }

    /// Locks a row for an update that keeps its keys, as soon as the commit of the row's holder is
    /// queued. Returns the version that this commit writes. After null, the caller must lock and
    /// read the row as usual.
    ///
    /// @param seen the revision of the row in the statement's snapshot; 0 for an own write
    public @Nullable StoredValue lockEarly(byte[] key, long seen) {
        if (seen == 0 || !mayLockEarly()) {
            return null;
        }
        var request = new LockRequest(Key.wrap(key), RowLockMode.REWRITE.mode());
        if (transaction.locks.holds(request) || transaction.locks.prefetched().isFree(request)) {
            return null;
        }
        transaction.checkCancelled();
        var commit = transaction.locks.takeEarly(request).orElse(null);
        if (commit == null) {
            return null;
        }
        if (transaction.moves().find(key, seen) != null) {
            // The commit is about another row, which has taken the key since the snapshot.
            awaitEnd(commit);
            return null;
        }
        var row = new Pending(request.key(), commit);
        pending.add(row);
        return row.version();
    }

    /// Without savepoints, a row that was taken early stays written until the transaction ends.
    boolean mayLockEarly() {
        return isSpeculating
                && transaction.isolation() == Isolation.READ_COMMITTED
                && transaction.savepoints().isEmpty()
                && pending.size() + settled.size() < ROWS_MAX
                && !transaction.dryRun.isRunning();
    }

    /// Whether the current snapshot may lack the commit of a predecessor.
    public boolean arePending() {
        return !pending.isEmpty();
    }

    /// Waits until this node has applied the commits of all predecessors, and fails with 40001 if
    /// one of them has not committed. Returns whether any was pending.
    public boolean await() {
        boolean werePending = arePending();
        while (arePending()) {
            awaitEnd(pending.getLast().commit);
            settle(pending.getLast());
        }
        return werePending;
    }

    /// Must be called before the transaction reads its own write of a key.
    void beforeRead(byte[] key) {
        if (arePending() && !isSpeculating && key.length > 0 && key[0] == Keyspace.TABLE) {
            var _ = await();
        }
    }

    private static void awaitEnd(QueuedCommit commit) {
        // The predecessor ends with its verdict, or with the loss of its locks.
        var _ =
                ClusterWait.withoutDeadline(WaitEvent.WAL_WRITE)
                        .until(nanos -> commit.awaitEnd(Duration.ofNanos(nanos)));
    }

    /// Replaces the name of a predecessor that has ended by the revision of its row. The
    /// predecessor may have committed under another id, and the log forgets ids after a while.
    private void settle(Pending row) {
        var stored = StoredValue.of(transaction.store().record(row.row.bytes()));
        if (!row.commit.hasCommitted() || stored == null || !stored.isSame(row.version())) {
            throw lost();
        }
        settled.add(new Expect.AtRevision(row.row, stored.revision()));
        pending.remove(row);
    }

    private static SqlException lost() {
        return SqlErrors.serializationFailure(
                        "could not serialize access because a concurrent update was not committed")
                .withDetail(
                        "This transaction had updated a row while the commit of the row's previous"
                                + " writer was under way.")
                .withHint("The transaction might succeed if retried.");
    }

    /// Returns effects that also expect the rows of the predecessors. Fails with 40001 if a
    /// predecessor has ended without a commit.
    Effects addTo(Effects effects) {
        if (pending.isEmpty() && settled.isEmpty()) {
            return effects;
        }
        var expects = new ArrayList<>(effects.expects());
        for (var row : List.copyOf(pending)) {
            if (row.commit.hasEnded()) {
                settle(row);
            } else {
                expects.add(new Expect.WrittenBy(row.row, row.commit.id()));
            }
        }
        expects.addAll(settled);
        return effects.expecting(expects);
    }

    /// See [QueuedCommit#isUndoubted].
    boolean areUndoubted() {
        return pending.isEmpty() || pending.stream().allMatch(row -> row.commit.isUndoubted());
    }

    /// Waits for the predecessors of a committed transaction to release their locks, so that a row
    /// is free when COMMIT returns. Their threads have their verdicts already. Never fails.
    void awaitRelease() {
        for (var row : pending) {
            var _ = row.commit.awaitEnd(RELEASE_TIMEOUT);
        }
    }
}
