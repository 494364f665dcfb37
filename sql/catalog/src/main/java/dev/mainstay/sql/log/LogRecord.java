package dev.mainstay.sql.log;

import java.util.List;

/// The finished lines of one [LogEntry]. No line has a control character, except that a line which
/// continues the message begins with a tab in place of the prefix.
public record LogRecord(Kind kind, String user, String database, List<String> lines) {

    /// Why the lines are written, which decides what is left out in a flood.
    public enum Kind {
        /// A setting that only superusers can change asks for the lines.
        REQUESTED,
        /// Like REQUESTED, for the duration of a statement.
        DURATION,
        /// An error or a notice, which any client can cause at any rate.
        MESSAGE,
        /// A message of a session that has caused many of them in the last minute.
        FREQUENT_MESSAGE
    }
}
