package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.concurrent.TimeUnit;

/// The run of a clock that is more than a day behind the commit times, as after the correction of a
/// clock that was far ahead. Commit times then stand still, so the entries' own timestamps name the
/// states instead. All times are microseconds since 1970.
///
/// The run is one row of `meta`, and each of its entries that changes a key has another with its
/// timestamp. No verdict depends on these rows, and they are no part of the digest.
///
/// @param from the time since which the clock has shown each time once; [#NEVER] if there is no run
/// @param last the timestamp of the last entry, raised above all earlier ones
/// @param firstCommit the commit time of the run's first entry
/// @param lastCommit the commit time of the last entry. If the state has another, the run is over,
///   or a build that does not keep these rows has applied entries
public record CorrectedClock(long from, long last, long firstCommit, long lastCommit) {

    private static final long NEVER = Long.MAX_VALUE;

    public static final CorrectedClock NONE = new CorrectedClock(NEVER, 0, 0, 0);

    /// A shorter gap between two commits may well be an idle time, which a wrong clock shows again.
    private static final long LAG_MICROS_MIN = TimeUnit.DAYS.toMicros(1);

    public static boolean isFarBehind(long clockMicros, long commitMicros) {
        return clockMicros < commitMicros - LAG_MICROS_MIN;
    }

    /// Returns whether the commit times have leapt over a time, at least as far as they are ahead
    /// of it. Otherwise the clock is likely to be wrong now.
    public static boolean wasSkipped(long micros, long commitMicros, ClockJumps.CommitTimes times) {
        if (!isFarBehind(micros, commitMicros)) {
            return false;
        }
        long below = times.floor(micros);
        return below == Long.MIN_VALUE
                || times.higher(micros) - below
                        >= commitMicros - micros - ClockJumps.TOLERANCE_MICROS;
    }

    /// Returns the run after an entry with `timestamp` has followed the commit time `previous`. A
    /// further jump begins a new run.
    public CorrectedClock after(long previous, long timestamp) {
        boolean goesOn = lastCommit == previous;
        if (!isFarBehind(timestamp, previous) || (timestamp == ClockJumps.UNKNOWN && !goesOn)) {
            return this;
        }
        long commit = previous + 1;
        long time = goesOn ? Math.max(timestamp, last + 1) : timestamp;
        if (time - timestamp > ClockJumps.TOLERANCE_MICROS) {
            return new CorrectedClock(NEVER, time, commit, commit);
        }
        return goesOn && from != NEVER
                ? new CorrectedClock(from, time, firstCommit, commit)
                : new CorrectedClock(time, time, commit, commit);
    }

    /// Returns whether the run lasts in a state with this commit time, and had begun at `micros`.
    public boolean includes(long micros, long commitMicros) {
        return lastCommit == commitMicros && from <= micros;
    }

    public static CorrectedClock read(ByteReader state) {
        var row = state.get(ColumnFamily.META, MetaRows.correctedClock());
        if (row == null) {
            return NONE;
        }
        var source = new ByteSource(row);
        return new CorrectedClock(source.int64(), source.int64(), source.int64(), source.int64());
    }

    /// @param hasChanges whether the last entry has a row in `changes`, with which its timestamp is
    ///   deleted
    public void write(boolean hasChanges, ByteBatch batch) {
        var row =
                new ByteSink(4 * Long.BYTES)
                        .int64(from)
                        .int64(last)
                        .int64(firstCommit)
                        .int64(lastCommit);
        batch.put(ColumnFamily.META, MetaRows.correctedClock(), row.toByteArray());
        if (hasChanges) {
            batch.put(ColumnFamily.META, MetaRows.timestamp(lastCommit), MetaRows.number(last));
        }
    }

    /// Returns the timestamp of a commit in this run or an earlier one, and else the commit time.
    long timestampOf(long commitMicros, ByteReader state) {
        var row =
                commitMicros > lastCommit
                        ? null
                        : state.get(ColumnFamily.META, MetaRows.timestamp(commitMicros));
        return row == null ? commitMicros : MetaRows.number(row);
    }
}
