package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The error of a query whose snapshot was ended to free disk space, or by its age or space limit.
public final class SnapshotTooOld {

    public static final String MESSAGE = "snapshot too old";

    private SnapshotTooOld() {}

    public static SqlException error() {
        return new SqlException(SqlState.SNAPSHOT_TOO_OLD, MESSAGE)
                .withDetail(
                        "The snapshot was ended because the node's disk is nearly full, or because"
                            + " it has exceeded ha.max_snapshot_age or ha.snapshot_space_limit.")
                .withHint("With free disk space and both settings at 0, a snapshot has no limit.");
    }
}
