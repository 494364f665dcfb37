package dev.mainstay.sql.log;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.LogLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One event to log. Its texts are free of passwords, but may have any length and any character.
///
/// @param body the message and its optional fields; never thrown
/// @param statement the text of the line STATEMENT, or null for no such line
/// @param continuation the further lines of the message, such as those of a plan
public record LogEntry(
        LogLevel level, SqlException body, @Nullable String statement, List<String> continuation) {

    /// Creates an entry of the level LOG.
    public static LogEntry of(String message) {
        return of(message, null, null);
    }

    public static LogEntry of(String message, @Nullable String detail, @Nullable String statement) {
        var body = new SqlException(SqlState.SUCCESSFUL_COMPLETION, message).withDetail(detail);
        return new LogEntry(LogLevel.LOG, body, statement, List.of());
    }
}
