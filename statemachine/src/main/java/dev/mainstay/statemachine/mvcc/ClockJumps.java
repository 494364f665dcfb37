package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The jumps of the cluster's clock, as the timestamps of the log's entries show them, and the
/// times that name no single state because of them. All times are microseconds since 1970.
///
/// Commit times never decrease, so they stand still while the entries' timestamps are behind them.
/// Nobody can tell whether the clock was wrong before such a jump or after it. So a time is
/// unreliable if the clock has shown it twice, or has skipped it.
///
/// The list is one row of `meta`. No verdict depends on it, and it is no part of the digest.
///
/// @param jumps oldest first; only the last can be open
public record ClockJumps(List<Jump> jumps) {

    public static final ClockJumps NONE = new ClockJumps(List.of());

    /// The timestamp of an entry whose leader cannot say what time it is. A leader also writes it
    /// between the two sides of a jump, since a skipped hour would look like an idle one.
    public static final long UNKNOWN = 0;

    /// Clocks that differ by no more than this agree.
    public static final long TOLERANCE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /// How long a clock that is behind may have run on after its last entry.
    public static final long UNRECORDED_MICROS = TimeUnit.MINUTES.toMicros(1);

    /// A jump that is undone within this time makes all times in between unreliable.
    private static final long EXCURSION_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    private static final long OPEN = Long.MAX_VALUE;
    private static final int JUMPS_MAX = 64;
    private static final long SECOND = 1_000_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// A run of entries whose timestamps were behind the commit times.
    ///
    /// @param high the commit time before the run
    /// @param first the lowest timestamp of the run; [#UNKNOWN] if the clock was not set back
    /// @param last the highest timestamp of the run
    /// @param resumed the first timestamp after the run; [#OPEN] while the run lasts
    public record Jump(long high, long first, long last, long resumed) {

        private boolean isBackward() {
            return first != UNKNOWN;
        }

        private Jump including(long timestamp) {
            long lowest = isBackward() ? Math.min(first, timestamp) : timestamp;
            return timestamp == UNKNOWN
                    ? this
                    : new Jump(high, lowest, Math.max(last, timestamp), resumed);
        }

        /// Returns the time until which commit times stand still while the run lasts. It is a whole
        /// second, so that it is the same for a reader that has missed the run's first entries.
        public long expectedEnd() {
            return (high / SECOND + 1) * SECOND;
        }

        private long distance() {
            return (isBackward() ? first : resumed) - high;
        }

        private boolean undoes(Jump earlier) {
            return isBackward() != earlier.isBackward()
                    && high - earlier.resumed <= EXCURSION_MICROS_MAX
                    && Math.abs(distance() + earlier.distance()) <= TOLERANCE_MICROS;
        }
    }

    /// The times after `from` and before `until`, either of which may be infinite.
    public record Interval(long from, long until) {

        /// Returns words such as "between A and B".
        public String describe() {
            if (from == Long.MIN_VALUE) {
                return until == OPEN ? "so far" : "before " + timeText(until);
            }
            return until == OPEN
                    ? "after " + timeText(from)
                    : "between " + timeText(from) + " and " + timeText(until);
        }
    }

    /// The commit times of a log. Knowing only some of them makes the intervals wider.
    public interface CommitTimes {

        /// Returns the last commit time up to `micros`, or `Long.MIN_VALUE`.
        long floor(long micros);

        /// Returns the first commit time after `micros`, or `Long.MAX_VALUE`.
        long higher(long micros);
    }

    public ClockJumps {
        jumps = List.copyOf(jumps);
    }

    /// Formats a commit time as PostgreSQL does in UTC.
    public static String timeText(long micros) {
        return TIME.format(Instant.EPOCH.plus(micros, ChronoUnit.MICROS));
    }

    /// Returns whether the last entry's timestamp was behind the commit times.
    public boolean isOpen() {
        return !jumps.isEmpty() && jumps.getLast().resumed == OPEN;
    }

    /// Returns whether a jump at this commit time could still undo the last one.
    public boolean mayBeUndoneAt(long micros) {
        return !jumps.isEmpty() && micros - jumps.getLast().resumed <= EXCURSION_MICROS_MAX;
    }

    /// Returns the jumps after an entry with `timestamp` has followed the commit time `previous`.
    public ClockJumps after(long previous, long timestamp) {
        if (!isOpen() && previous - timestamp <= TOLERANCE_MICROS) {
            return this;
        }
        var all = new ArrayList<>(jumps);
        var run = isOpen() ? all.removeLast() : new Jump(previous, UNKNOWN, UNKNOWN, OPEN);
        all.add(
                timestamp > previous
                        ? new Jump(run.high, run.first, run.last, timestamp)
                        : run.including(timestamp));
        if (all.size() > JUMPS_MAX) {
            all.addFirst(covering(all.removeFirst(), all.removeFirst()));
        }
        return new ClockJumps(all);
    }

    /// Returns a jump whose interval contains those of two others.
    private static Jump covering(Jump older, Jump newer) {
        return new Jump(newer.high, older.high, newer.high, newer.resumed)
                .including(older.first)
                .including(newer.first);
    }

    /// Returns the interval of unreliable times that contains `micros`, or null.
    public @Nullable Interval unreliableAt(long micros, CommitTimes times) {
        for (int i = 0; i < jumps.size(); i++) {
            var jump = jumps.get(i);
            if (micros >= jump.resumed) {
                continue;
            }
            var intervals =
                    i > 0 && jump.undoes(jumps.get(i - 1))
                            ? List.of(new Interval(jumps.get(i - 1).high, jump.resumed))
                            : intervalsOf(jump, times);
            for (var interval : intervals) {
                if (interval.from < micros && micros < interval.until) {
                    return interval.until == OPEN && micros < jump.expectedEnd()
                            ? new Interval(interval.from, jump.expectedEnd())
                            : interval;
                }
            }
        }
        return null;
    }

    private static List<Interval> intervalsOf(Jump jump, CommitTimes times) {
        var skipped = new Interval(jump.high, jump.resumed);
        if (!jump.isBackward()) {
            return List.of(skipped);
        }
        long above = times.higher(jump.first);
        if (above > jump.high) {
            return List.of(new Interval(jump.first - 1, jump.resumed));
        }
        // The commit at `above` may have happened at any time since the one before.
        long below = times.floor(jump.first);
        long repeated = times.higher(jump.last + UNRECORDED_MICROS);
        // A clock that had jumped ahead has left a gap as wide as its way back. Without such a gap
        // the clock is likely to be behind now, and spoils only the times that it has shown again.
        boolean wasAhead =
                below != Long.MIN_VALUE && above - below >= -jump.distance() - TOLERANCE_MICROS;
        return wasAhead || repeated >= jump.high
                ? List.of(new Interval(below, jump.resumed))
                : List.of(new Interval(below, repeated), skipped);
    }

    public static ClockJumps read(ByteReader state) {
        var row = state.get(ColumnFamily.META, MetaRows.clockJumps());
        if (row == null) {
            return NONE;
        }
        var jumps = new ArrayList<Jump>();
        for (var source = new ByteSource(row); source.remaining() > 0; ) {
            jumps.add(new Jump(source.int64(), source.int64(), source.int64(), source.int64()));
        }
        return new ClockJumps(jumps);
    }

    public byte[] encode() {
        var sink = new ByteSink(jumps.size() * 4 * Long.BYTES);
        for (var jump : jumps) {
            sink.int64(jump.high).int64(jump.first).int64(jump.last).int64(jump.resumed);
        }
        return sink.toByteArray();
    }
}
