package dev.mainstay.sql.error;

/// A NoticeResponse: a message to the client that is not an error. `body` is never thrown; it only
/// carries the text and the optional fields.
public record Notice(Severity severity, SqlException body) {

    public enum Severity {
        DEBUG,
        LOG,
        INFO,
        NOTICE,
        WARNING
    }

    public static Notice notice(String message) {
        return new Notice(
                Severity.NOTICE, new SqlException(SqlState.SUCCESSFUL_COMPLETION, message));
    }

    public static Notice warning(SqlState state, String message) {
        return new Notice(Severity.WARNING, new SqlException(state, message));
    }
}
