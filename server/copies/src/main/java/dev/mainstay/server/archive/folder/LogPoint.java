package dev.mainstay.server.archive.folder;

import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.LsnText;
import java.util.Locale;
import java.util.regex.Matcher;

/// A position in the log, in the three measures by which a restore can name it. All three grow
/// along the log.
///
/// @param micros the commit time, in microseconds since 1970
public record LogPoint(long index, long lsn, long micros) {
    /// Matches [#fileName], with a group for each field.
    static final String PATTERN = "([0-9]{16})-lsn([0-9A-F]{1,15})-at([0-9]{1,18})";

    public static LogPoint of(Position position) {
        return new LogPoint(position.index(), position.lsn(), position.micros());
    }

    /// Reads the first three groups of a match that begins with [#PATTERN].
    static LogPoint of(Matcher name) {
        return new LogPoint(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2), 16),
                Long.parseLong(name.group(3)));
    }

    /// Returns the start of a file's name. Names sort by index.
    String fileName() {
        return String.format(Locale.ROOT, "%016d-lsn%X-at%d", index, lsn, micros);
    }

    /// Formats a time as PostgreSQL does in UTC.
    public static String timeText(long micros) {
        return ClockJumps.timeText(micros);
    }

    @Override
    public String toString() {
        return "%s (LSN %s, log index %d)".formatted(timeText(micros), LsnText.of(lsn), index);
    }
}
