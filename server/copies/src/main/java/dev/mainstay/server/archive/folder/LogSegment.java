package dev.mainstay.server.archive.folder;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A file of the archive with the log entries from index `first` to `end`.
///
/// Segments may overlap, because a deposed leader may finish an upload. Overlapping entries are
/// equal, because only committed entries are archived.
///
/// @param untilMicros every commit that was acknowledged before this time is at or before `end`
/// @param bytes the stored size; 0 if it is not known
public record LogSegment(long first, LogPoint end, long untilMicros, long bytes) {
    static final String FOLDER = "log";

    private static final Pattern NAME =
            Pattern.compile(LogPoint.PATTERN + "-from([0-9]{1,16})-until([0-9]{1,18})");

    /// Returns null for a file that is not a segment.
    static @Nullable LogSegment parse(String name, long bytes) {
        var parts = NAME.matcher(name);
        return parts.matches()
                ? new LogSegment(
                        Long.parseLong(parts.group(4)),
                        LogPoint.of(parts),
                        Long.parseLong(parts.group(5)),
                        bytes)
                : null;
    }

    /// Returns whether a [#name] is that of a segment whose last entry is at `index`.
    public static boolean endsAt(String name, long index) {
        var segment = parse(name.substring(name.indexOf('/') + 1), 0);
        return segment != null && segment.last() == index;
    }

    /// Returns the file's name within its timeline.
    public String name() {
        return FOLDER + "/" + end.fileName() + "-from" + first + "-until" + untilMicros;
    }

    public long last() {
        return end.index();
    }
}
