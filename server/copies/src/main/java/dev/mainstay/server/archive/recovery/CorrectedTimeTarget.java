package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.LogSegment;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import dev.mainstay.statemachine.mvcc.CorrectedClock;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.OptionalLong;

/// Finds the log index that a target time means by the [CorrectedClock]. Belongs to one thread.
///
/// The search reads the log from just before the target to its end, because a later jump may show
/// the time again.
final class CorrectedTimeTarget implements ClockJumps.CommitTimes {

    private final ArchivedTimeline timeline;
    private final long target;

    // How far the search has come.
    private CorrectedClock clock = CorrectedClock.NONE;
    private long index;
    private long commitMicros;
    private long found = -1;

    CorrectedTimeTarget(ArchivedTimeline timeline, long target) {
        this.timeline = timeline;
        this.target = target;
    }

    /// Returns nothing if the corrected clock does not decide.
    OptionalLong findIndex() throws IOException {
        long newest = timeline.positions(LogPoint::micros).max().orElse(0);
        if (!timeline.hasClockGoneBack() || !CorrectedClock.wasSkipped(target, newest, this)) {
            return OptionalLong.empty();
        }
        var segments = timeline.listing().segments();
        int first = lastBeforeTarget(segments);
        index = segments.get(first).last();
        commitMicros = segments.get(first).end().micros();
        for (var segment : segments.subList(first + 1, segments.size())) {
            if (segment.first() > index + 1 || !read(segment)) {
                return OptionalLong.empty();
            }
        }
        return clock.includes(target, commitMicros) && target < clock.last()
                ? OptionalLong.of(found)
                : OptionalLong.empty();
    }

    /// Returns the position of a segment after which another still ends before the target, or 0.
    private int lastBeforeTarget(List<LogSegment> segments) {
        int last = 0;
        for (int i = 0; i < segments.size(); i++) {
            var segment = segments.get(i);
            if (segment.untilMicros() < target) {
                last = i;
            } else if (CorrectedClock.isFarBehind(segment.untilMicros(), segment.end().micros())) {
                break;
            }
        }
        return Math.max(0, last - 1);
    }

    /// Returns false if the segment is damaged.
    private boolean read(LogSegment segment) throws IOException {
        try (var content = timeline.folder().read(segment, TransferMonitor.NONE)) {
            for (var entry = content.nextAfter(index);
                    entry != null;
                    entry = content.nextAfter(index)) {
                if (entry.hasCommands()) {
                    long timestamp = entry.decode().leaderMicros();
                    clock = clock.after(commitMicros, timestamp);
                    commitMicros = Math.max(timestamp, commitMicros + 1);
                    found = clock.last() <= target ? entry.at().index().value() : found;
                }
            }
        } catch (DamagedFileException | NoSuchFileException _) {
            return false;
        }
        index = segment.last();
        return true;
    }

    @Override
    public long floor(long micros) {
        return timeline.positions(LogPoint::micros)
                .filter(time -> time <= micros)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    @Override
    public long higher(long micros) {
        return timeline.positions(LogPoint::micros)
                .filter(time -> time > micros)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
