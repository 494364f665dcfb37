package dev.mainstay.server.movein;

/// A move cannot go on. The message is for the operator, and holds no password.
public final class MoveInFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String sqlState;
    private final String reason;

    MoveInFailure(String message) {
        super(message);
        sqlState = "";
        reason = message;
    }

    /// Creates the failure of a statement or of a connection.
    MoveInFailure(String server, String sqlState, String reason) {
        super(server + ": " + reason);
        this.sqlState = sqlState;
        this.reason = reason;
    }

    /// Returns the SQLSTATE, which is empty unless a server or the driver has raised the error.
    String sqlState() {
        return sqlState;
    }

    /// Returns the message without the name of the server.
    String reason() {
        return reason;
    }

    /// Returns whether a restart or a change of leader explains the failure.
    boolean isTransient() {
        return sqlState.startsWith("08") || sqlState.startsWith("57P") || sqlState.startsWith("40");
    }
}
