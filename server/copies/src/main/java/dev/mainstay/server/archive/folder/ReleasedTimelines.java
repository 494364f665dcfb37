package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.folder.TimelineHistory.Progress;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives what earlier releases did not record: release 0.4 wrote no [TimelineEpoch], and release
/// 0.3 no [TimelineHistory] at all. Where positions cannot tell, this class compares the clocks of
/// two clusters.
final class ReleasedTimelines {

    private ReleasedTimelines() {}

    /// Returns a timeline's epoch, which for release 0.4 follows from its promotions; null if it is
    /// not known. A timeline without a history counts as the first epoch of its cluster.
    static @Nullable TimelineEpoch epoch(ArchiveFolder timeline) {
        try {
            var history = TimelineHistory.read(timeline);
            if (history.epoch() != null || timeline.isTrial()) {
                return history.epoch();
            }
            var epochs =
                    history.isRecorded()
                            ? EpochSettings.parsePromotions(TimelineHistory.promotions(timeline))
                            : Epochs.NONE;
            return TimelineEpoch.of(epochs, timeline.clusterId());
        } catch (IOException _) {
            // The timeline of another database may have another key or owner.
            return null;
        }
    }

    /// Returns whether a promotion without a claim was a drill: a cluster of an `earlier` epoch has
    /// outlived the promoted one, and has not given way to it.
    static boolean wasDrill(ArchiveFolder promoted, List<ArchiveFolder> earlier)
            throws IOException {
        long endMicros = ArchivedTimeline.read(promoted).untilMicros();
        for (var folder : earlier) {
            var primary = ArchivedTimeline.read(folder);
            if (primary.untilMicros() > endMicros && !primary.isFenced()) {
                return true;
            }
        }
        return false;
    }

    /// Returns how far `other` was when a timeline without a history began; null if `other` did not
    /// exist then.
    static @Nullable Progress progressAtStart(ArchivedTimeline timeline, ArchivedTimeline other) {
        long began = timeline.folder().createdMicros();
        return began > other.folder().createdMicros()
                        && !other.history().earlier().containsKey(timeline.name())
                ? timeline.history()
                        .earlier()
                        .getOrDefault(other.name(), new Progress(Long.MAX_VALUE, began))
                : null;
    }

    /// Returns whether a timeline has no history, and began after the end of `other`.
    static boolean mayBeRestoreOf(ArchivedTimeline timeline, ArchivedTimeline other) {
        return !timeline.history().isRecorded() && timeline.beganAfterEndOf(other);
    }

    /// Returns whether a timeline that names no parent goes on where `other` ends. The cluster's id
    /// alone would not do, because an empty cluster may be given the id of an old one.
    static boolean goesOnFrom(ArchivedTimeline timeline, ArchivedTimeline other) {
        long end = other.lastLsn();
        return timeline.hasClusterOf(other)
                && timeline.positions(LogPoint::lsn).allMatch(lsn -> lsn >= end);
    }
}
