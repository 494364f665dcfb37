package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a statement sees: a view of the store, and its own transaction's writes of the commands
/// before [#command]. A reader that outlasts the statement gets the snapshot from
/// [TransactionSnapshots#retain], and must [#release] it once.
public final class StatementSnapshot {

    private final TransactionSnapshots owner;
    final TransactionSnapshots.CountedView counted;
    private final int command;

    StatementSnapshot(
            TransactionSnapshots owner, TransactionSnapshots.CountedView counted, int command) {
        this.owner = owner;
        this.counted = counted;
        this.command = command;
    }

    public ReadView view() {
        return counted.view;
    }

    public int command() {
        return command;
    }

    /// Runs `work`, for which the transaction reads this snapshot. Statements that begin within
    /// `work` take snapshots of their own, which end with `work`.
    public <T extends @Nullable Object> T call(Supplier<T> work) {
        return owner.call(this, work);
    }

    public void release() {
        owner.release(counted);
    }
}
