package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Handles unknown outcomes of the commits that the engine makes on its own during a client's
/// statement, for example to advance a sequence.
///
/// Error 08007 tells the client which transaction id to ask about, and that must be the id of the
/// client's own transaction. So an internal commit with an unknown outcome first fails as 57P03,
/// without an id, which no code in the engine mistakes for the outcome of its own commit. The
/// session then turns it into 08007 with [#explain].
public final class InternalCommits {
    private static final String UNKNOWN =
            "A change that no rollback undoes, as of a sequence or a replication slot, may take"
                    + " effect.";

    private InternalCommits() {}

    /// Runs an internal commit, and turns its 08007 into 57P03.
    public static <T> T run(Supplier<T> commit) {
        try {
            return commit.get();
        } catch (SqlException e) {
            if (e.state() != SqlState.TRANSACTION_RESOLUTION_UNKNOWN) {
                throw e;
            }
            // If the client has ended the wait, it gets the error that it expects.
            Interrupts.check();
            throw unknown();
        }
    }

    /// Returns the error for an internal commit with an unknown outcome.
    public static SqlException unknown() {
        return StatementErrors.noLeader().withDetail(UNKNOWN);
    }

    /// Turns the failure of an internal commit into 08007 for the client of a transaction. Returns
    /// other errors unchanged.
    public static SqlException explain(SqlException error, LongSupplier transactionId) {
        if (error.state() != SqlState.CANNOT_CONNECT_NOW
                || !UNKNOWN.equals(error.fields().detail())) {
            return error;
        }
        return new SqlException(
                        SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                        "the outcome of a change outside the transaction is not known")
                .withDetail(
                        "Transaction %d is not committed. %s"
                                .formatted(transactionId.getAsLong(), UNKNOWN));
    }
}
