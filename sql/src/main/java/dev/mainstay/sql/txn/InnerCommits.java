package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.Supplier;

/// Commits that the engine makes in the course of a client's statement.
///
/// Error 08007 tells a client that its own transaction may have been committed, and names the id to
/// ask for. When the outcome of an inner commit is unknown, the client's transaction has certainly
/// not been committed, so the client gets 57P03 and may simply try again.
final class InnerCommits {

    private InnerCommits() {}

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
                    .withDetail(
                            "The transaction was not committed. A change that no rollback undoes,"
                                    + " as of a sequence or a replication slot, may take effect.");
        }
    }
}
