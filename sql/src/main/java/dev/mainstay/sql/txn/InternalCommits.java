package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.Supplier;

/// Commits that the engine makes in the course of a client's statement.
///
/// Error 08007 names the id that the client shall ask for, which must be that of its own
/// transaction. So an inner commit with an unknown outcome fails without an id, as 57P03, which
/// nothing in the engine takes for its own commit. The session then adds the id: [#explain].
public final class InternalCommits {
    private static final String UNKNOWN =
            "A change that no rollback undoes, as of a sequence or a replication slot, may take"
                    + " effect.";

    private InternalCommits() {}

    static <T> T run(Supplier<T> commit) {
        try {
            return commit.get();
        } catch (SqlException e) {
            if (e.state() != SqlState.TRANSACTION_RESOLUTION_UNKNOWN) {
                throw e;
            }
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW,
                            "the database system has no leader that can be reached")
                    .withDetail(UNKNOWN);
        }
    }

    /// The error as the client of `transaction` shall see it.
    public static SqlException explain(SqlException error, Transaction transaction) {
        if (error.state() != SqlState.CANNOT_CONNECT_NOW
                || !UNKNOWN.equals(error.fields().detail())) {
            return error;
        }
        return new SqlException(
                        SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                        "the outcome of a change outside the transaction is not known")
                .withDetail(
                        "Transaction %d is not committed. %s".formatted(transaction.id(), UNKNOWN));
    }
}
