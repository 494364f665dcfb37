package dev.mainstay.sql.txn.store;

import dev.mainstay.statemachine.command.Verdict;
import org.jspecify.annotations.Nullable;

/// The status of a transaction.
public enum TransactionStatus {
    IN_PROGRESS("in progress"),
    COMMITTED("committed"),
    ABORTED("aborted");

    private final String label;

    TransactionStatus(String label) {
        this.label = label;
    }

    /// Returns the text that `pg_xact_status()` shows.
    public String label() {
        return label;
    }

    /// Returns the status for the log's verdict, or null if the transaction is undecided or
    /// forgotten.
    public static @Nullable TransactionStatus of(@Nullable Verdict verdict) {
        return switch (verdict) {
            case Verdict.Committed _, Verdict.Done _ -> COMMITTED;
            case Verdict.Conflict _, Verdict.Failed _, Verdict.Voided _ -> ABORTED;
            case Verdict.Expired _, Verdict.Postponed _, Verdict.Started _ -> null;
            case null -> null;
        };
    }
}
