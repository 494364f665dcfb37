package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decides which other timelines a cluster deletes, and what their descendants need of its own.
///
/// A timeline is deleted whole, and only if all of this holds:
///
/// - It holds the same database, and is older than the cluster's own, or is a trial.
/// - Nothing was written to it within the retention period.
/// - The cluster's own timeline is no trial, and has a whole base backup from before that period.
///   So the archive of a cluster that was lost long ago outlives its restore by the retention.
/// - No state within the period needs its files.
final class OldTimelines {
    private final TimelineTree tree;
    private final ArchivedTimeline own;
    private final long horizonMicros;

    /// The timelines that a promoted descendant still needs, each with the earliest such fork.
    private final Map<String, LogPoint> needed = new HashMap<>();

    /// @param horizonMicros the start of the retention period
    OldTimelines(TimelineTree tree, ArchivedTimeline own, long horizonMicros) throws IOException {
        this.tree = tree;
        this.own = own;
        this.horizonMicros = horizonMicros;
        for (var timeline : tree.written()) {
            if (timeline.untilMicros() > horizonMicros) {
                addNeedsOf(timeline);
            }
        }
    }

    private void addNeedsOf(ArchivedTimeline descendant) throws IOException {
        for (var part : tree.lineage(descendant).parts()) {
            var timeline = part.timeline();
            var fork = part.fork();
            if (fork != null) {
                needed.merge(
                        timeline.name(),
                        fork,
                        (one, other) -> one.index() < other.index() ? one : other);
            }
            var parent = timeline.parent();
            long limit = fork == null ? horizonMicros : Math.min(horizonMicros, fork.micros());
            if (parent == null || !parent.isPromotion() || hasBackupUntil(timeline, limit)) {
                return;
            }
        }
    }

    private static boolean hasBackupUntil(ArchivedTimeline timeline, long micros)
            throws IOException {
        var early =
                timeline.listing().backups().stream()
                        .filter(backup -> backup.at().micros() <= micros)
                        .toList();
        return !early.isEmpty() && !timeline.folder().whole(early).isEmpty();
    }

    /// Returns the time from which the cluster's own timeline must stay restorable.
    long ownHorizonMicros() {
        var fork = needed.get(own.name());
        return fork == null ? horizonMicros : Math.min(horizonMicros, fork.micros());
    }

    /// Returns the timelines to delete, oldest first.
    ///
    /// @param silentMicros a time after which every cluster that still runs has written
    List<ArchivedTimeline> obsolete(long silentMicros) throws IOException {
        var found =
                tree.all().stream()
                        .filter(other ->
                                !other.name().equals(own.name())
                                        && !needed.containsKey(other.name()))
                        .filter(other -> isSilent(other, silentMicros))
                        .filter(other ->
                                own.hasClaimOver(other)
                                        || own.beganAfter(other)
                                        || other.folder().isTrial()
                                        || other.isEmpty())
                        .filter(other -> tree.areRelated(own, other))
                        .toList();
        return found.isEmpty() || own.folder().isTrial() || !hasBackupUntil(own, horizonMicros)
                ? List.of()
                : found;
    }

    private boolean isSilent(ArchivedTimeline other, long silentMicros) {
        long last = Math.max(other.untilMicros(), other.folder().createdMicros());
        return last <= horizonMicros
                && (last <= silentMicros || (other.isFenced() && !other.isEmpty()));
    }

    /// Returns the names of a timeline's files, in an order in which an interrupted deletion leaves
    /// no base backup that lacks its files or its log.
    static List<String> files(ArchivedTimeline timeline) throws IOException {
        var folder = timeline.folder();
        var listing = timeline.listing();
        var names = new ArrayList<String>();
        listing.backups().forEach(backup -> names.add(backup.name()));
        folder.restorePoints().forEach(point -> names.add(point.name()));
        listing.gaps().forEach(gap -> names.add(gap.name()));
        listing.idleMarks().forEach(mark -> names.add(mark.name()));
        listing.segments().forEach(segment -> names.add(segment.name()));
        folder.contents().keySet().forEach(hash -> names.add(BackupManifest.CONTENTS + "/" + hash));
        names.addAll(TimelineHistory.files(folder));
        names.add(ArchiveFiles.MARKER);
        return names;
    }
}
