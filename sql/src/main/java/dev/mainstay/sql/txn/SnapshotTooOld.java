package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The error of a query whose snapshot has exceeded its age or space limit.
public final class SnapshotTooOld {

    public static final String MESSAGE = "snapshot too old";

    private SnapshotTooOld() {}

    public static SqlException error() {
        return new SqlException(SqlState.SNAPSHOT_TOO_OLD, MESSAGE)
                .withDetail(
                        "The transaction has kept its state beyond ha.max_snapshot_age or"
                                + " ha.snapshot_space_limit.")
                .withHint("With both at 0 it is kept for ever.");
    }
}
