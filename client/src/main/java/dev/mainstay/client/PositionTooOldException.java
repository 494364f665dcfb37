package dev.mainstay.client;

import java.sql.SQLException;

/// Thrown if the changes after a position are no longer kept. Start again from the tables' current
/// rows, with [SqlChanges#fromRows].
public final class PositionTooOldException extends SQLException {

    private static final long serialVersionUID = 1;

    static final String STATE = "72000";

    PositionTooOldException(SQLException cause) {
        super(cause.getMessage() + "\n  In Java: SqlChanges.fromRows()", STATE, cause);
    }
}
