package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// What a query hears whose state was kept for as long as it may be.
public final class OldState {

    public static final String MESSAGE = "snapshot too old";

    private OldState() {}

    public static SqlException error() {
        return new SqlException(SqlState.SNAPSHOT_TOO_OLD, MESSAGE)
                .withDetail(
                        "The transaction has kept its state for longer than ha.max_snapshot_age.")
                .withHint("SET ha.max_snapshot_age = 0 keeps it for ever.");
    }
}
