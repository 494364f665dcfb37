package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;

/// Which locks an [OwnedLocks] has forfeited.
public enum LockLoss {
    NONE,
    /// Only ACCESS SHARE locks. A snapshot stays correct without them, so it may still be read.
    READ_LOCKS,
    OTHERS;

    private static final String MESSAGE =
            "could not serialize access because the transaction has lost its locks";

    /// Returns the loss after these locks are forfeited too.
    LockLoss and(HeldLocks forfeited) {
        return this != OTHERS && forfeited.hasOnlyReadLocks() ? READ_LOCKS : OTHERS;
    }

    void check(boolean needsReadLocks) {
        if (this == OTHERS || (this == READ_LOCKS && needsReadLocks)) {
            throw error();
        }
    }

    public static boolean isError(SqlException error) {
        return MESSAGE.equals(error.getMessage());
    }

    public static SqlException error() {
        return SqlErrors.serializationFailure(MESSAGE)
                .withDetail(
                        "The leader has changed or was out of reach, and another session may have"
                                + " had one of the locks meanwhile.")
                .withHint("The transaction might succeed if retried.");
    }
}
