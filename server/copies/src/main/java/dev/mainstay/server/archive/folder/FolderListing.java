package dev.mainstay.server.archive.folder;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a timeline holds, as far as the names of its files tell.
///
/// @param segments ordered by their first index
/// @param backups oldest first
public record FolderListing(
        List<LogSegment> segments,
        List<BaseBackup> backups,
        List<IdleMark> idleMarks,
        List<Gap> gaps) {

    public FolderListing {
        segments = segments.stream().sorted(Comparator.comparingLong(LogSegment::first)).toList();
        backups = List.copyOf(backups);
        idleMarks = List.copyOf(idleMarks);
        gaps = List.copyOf(gaps);
    }

    /// Says that the log still ended at `index` at a later time. An idle cluster replaces its mark
    /// instead of adding segments. A mark also follows each segment, because nothing else would
    /// show that the archive has lost its newest segment.
    public record IdleMark(long index, long untilMicros) {
        static final String FOLDER = "idle";

        public static IdleMark after(LogSegment segment) {
            return new IdleMark(
                    segment.last(), Math.max(segment.untilMicros(), segment.end().micros()));
        }

        public String name() {
            return FOLDER + "/" + index + "-" + untilMicros;
        }
    }

    /// Says that the cluster could not archive the entries from `first` to `last`. This tells an
    /// outage from a file that the archive has lost.
    public record Gap(long first, long last) {
        static final String FOLDER = "gaps";

        public String name() {
            return FOLDER + "/" + first + "-" + last;
        }
    }

    /// Returns the index of the newest archived entry; -1 if there is none.
    public long lastIndex() {
        return segments.stream().mapToLong(LogSegment::last).max().orElse(-1);
    }

    /// Returns the segments that continue the log after `index` without a gap, in order.
    public List<LogSegment> chainAfter(long index) {
        var chain = new ArrayList<LogSegment>();
        long end = index;
        for (var segment : segments) {
            if (segment.first() <= end + 1 && segment.last() > end) {
                chain.add(segment);
                end = segment.last();
            }
        }
        return chain;
    }

    /// Returns what can be restored, oldest first. There are several windows if the log has gaps.
    public List<RecoveryWindow> windows() {
        var windows = new ArrayList<RecoveryWindow>();
        for (int i = 0; i < backups.size(); ) {
            var start = backups.get(i).at();
            var chain = chainAfter(start.index());
            var end = chain.isEmpty() ? start : chain.getLast().end();
            int first = i;
            while (i < backups.size() && backups.get(i).at().index() <= end.index()) {
                i++;
            }
            windows.add(
                    new RecoveryWindow(
                            backups.subList(first, i),
                            new LogPoint(end.index(), end.lsn(), untilMicros(end))));
        }
        return windows;
    }

    private long untilMicros(LogPoint end) {
        long until = end.micros();
        for (var segment : segments) {
            until = segment.last() == end.index() ? Math.max(until, segment.untilMicros()) : until;
        }
        for (var mark : idleMarks) {
            until = mark.index == end.index() ? Math.max(until, mark.untilMicros) : until;
        }
        return until;
    }

    /// Returns the entries after a window that the cluster has archived and the archive has lost,
    /// or null if the window ends with the log or at a recorded gap.
    public @Nullable Gap lostAfter(RecoveryWindow window) {
        long first = window.newest().index() + 1;
        if (gaps.stream().anyMatch(gap -> gap.first <= first && first <= gap.last)) {
            return null;
        }
        var last =
                Stream.concat(
                                segments.stream().map(segment -> segment.first() - 1),
                                idleMarks.stream().map(IdleMark::index))
                        .filter(index -> index >= first)
                        .min(Comparator.naturalOrder());
        return last.map(index -> new Gap(first, index)).orElse(null);
    }
}
