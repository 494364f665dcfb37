package dev.mainstay.sql.setting;

import java.util.Locale;

/// The severities in the order of `log_min_messages`, in which LOG ranks above ERROR.
public enum LogLevel {
    DEBUG,
    INFO,
    NOTICE,
    WARNING,
    ERROR,
    LOG,
    FATAL,
    PANIC;

    /// Reads a setting's value. No message is below DEBUG1, so all levels of DEBUG are one.
    static LogLevel of(String value) {
        return value.startsWith("debug") ? DEBUG : valueOf(value.toUpperCase(Locale.ROOT));
    }

    public boolean reaches(LogLevel least) {
        return compareTo(least) >= 0;
    }
}
