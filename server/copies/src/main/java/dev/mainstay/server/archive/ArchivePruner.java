package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes what `ha.archive_retention` no longer needs: files of the cluster's own timeline, and
/// [OldTimelines].
///
/// Belongs to the [LeaderArchiver]'s thread, which runs it only while no base backup is requested.
/// A request that has timed out, or that a deposed leader has made, may still be on its way into
/// the log. The pruner invalidates such requests between its listing and its first deletion.
///
/// A deletion may also reach the archive late, even after a new leader's base backup. So the pruner
/// raises the generation before it deletes files of base backups, and [BackupUpload] never uses
/// their names again.
///
/// The newest whole and confirmed base backup from before the retention period stays, with
/// everything after it. Base backups are deleted first, so that an interrupted run leaves none that
/// lacks its files or log.
final class ArchivePruner {
    private static final Logger LOG = LoggerFactory.getLogger(ArchivePruner.class);
    private static final long PERIOD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /// Files are deleted for this long at a time, so that the log is archived in between.
    private static final Duration SLICE = Duration.ofMillis(300);

    private final ArchiveState state;
    private final Deque<String> obsolete = new ArrayDeque<>();

    /// The old timeline that is being deleted, and its remaining files.
    private @Nullable ArchiveFolder old;

    private final Deque<String> oldFiles = new ArrayDeque<>();
    private Deadline due = Deadline.now();

    /// Whether the generation has not been raised since the listing.
    private boolean needsGeneration;

    ArchivePruner(ArchiveState state) {
        this.state = state;
    }

    void runSoon() {
        due = Deadline.now();
    }

    /// Forgets what was to be deleted, because another leader may have reused it since.
    void abandon() {
        obsolete.clear();
        old = null;
        oldFiles.clear();
    }

    /// Deletes some files if that is due, and returns whether more of its own timeline are left.
    boolean step(
            ArchiveFolder timeline, long term, ArchiveSettings settings, TransferMonitor monitor)
            throws IOException {
        if (obsolete.isEmpty() && old == null && due.hasPassed()) {
            long quarter = TimeUnit.NANOSECONDS.convert(settings.retention().dividedBy(4));
            long nanos = Math.clamp(quarter, TimeUnit.SECONDS.toNanos(1), PERIOD_NANOS_MAX);
            due = Deadline.in(Duration.ofNanos(nanos));
            var beforeListing = state.status().backup();
            var listing = timeline.list();
            long start =
                    RetentionPeriod.start(
                            listing,
                            state.nowMicros(),
                            state.steadyMicros(),
                            settings.retention(),
                            settings.backupInterval());
            var horizon =
                    findOwnHorizon(
                            timeline,
                            start,
                            RetentionPeriod.startByCorrectedClock(listing, settings.retention()));
            if (horizon.isPresent()) {
                // An unconfirmed base backup may yet lose files, so it cannot replace a timeline.
                if (listing.backups().stream()
                        .filter(backup -> backup.at().micros() <= start)
                        .allMatch(backup -> state.isConfirmed(timeline, backup))) {
                    findOldTimeline(timeline, settings, start);
                }
                findObsolete(timeline, listing, horizon.getAsLong());
            }
            if (!obsolete.isEmpty() && !state.invalidateLateRequests(term, beforeListing)) {
                // A base backup may have uploaded or reused files that seemed obsolete.
                obsolete.clear();
                runSoon();
            }
            needsGeneration = true;
            timeline.files().deleteUnfinished(timeline.name());
        }
        var sliceEnd = Deadline.in(SLICE);
        if (!obsolete.isEmpty() || old != null) {
            state.proveLeadership(term);
        }
        while (!obsolete.isEmpty() && !sliceEnd.hasPassed()) {
            if (needsGeneration && obsolete.element().startsWith(BackupManifest.CONTENTS + "/")) {
                // The obsolete manifests are gone by now, so no later leader finds a name in them.
                state.raiseGeneration();
                state.proveLeadership(term);
                needsGeneration = false;
            }
            state.requireTerm(term);
            timeline.delete(obsolete.remove());
            monitor.transferred(0);
        }
        while (old != null && !sliceEnd.hasPassed()) {
            deleteNext(old);
            monitor.transferred(0);
        }
        return !obsolete.isEmpty();
    }

    /// Returns the time from which the cluster's own timeline must stay restorable; empty if a
    /// timeline that may continue it cannot be read. Only a promoted cluster continues a timeline,
    /// and a promotion keeps the cluster's id.
    ///
    /// @param correctedStart cannot be compared with the times of other timelines
    private static OptionalLong findOwnHorizon(
            ArchiveFolder timeline, long periodStart, long correctedStart) {
        try {
            var sameId =
                    ArchiveFolder.all(timeline.files()).stream()
                            .filter(other -> other.clusterId() == timeline.clusterId())
                            .toList();
            if (sameId.size() <= 1) {
                return OptionalLong.of(Math.max(periodStart, correctedStart));
            }
            var tree = TimelineTree.read(timeline.files(), sameId);
            return OptionalLong.of(
                    new OldTimelines(tree, ArchivedTimeline.read(timeline), periodStart)
                            .ownHorizonMicros());
        } catch (IOException e) {
            LOG.warn(
                    "deletes nothing from the archive, because a promoted cluster may need it: {}",
                    ArchiveTask.describe(e));
            return OptionalLong.empty();
        }
    }

    /// Chooses the next old timeline to delete. The cluster may lack the right to another cluster's
    /// files, which must stop neither its archiving nor the pruning of its own timeline.
    private void findOldTimeline(
            ArchiveFolder timeline, ArchiveSettings settings, long periodStart) {
        long silent = state.nowMicros() - TimeUnit.MICROSECONDS.convert(settings.timeout());
        try {
            if (ArchiveFolder.all(timeline.files()).size() > 1) {
                var tree = TimelineTree.read(timeline.files());
                var others = new OldTimelines(tree, ArchivedTimeline.read(timeline), periodStart);
                var found = others.obsolete(silent);
                if (!found.isEmpty()) {
                    oldFiles.addAll(OldTimelines.files(found.getFirst()));
                    old = found.getFirst().folder();
                }
            }
        } catch (IOException e) {
            LOG.warn("keeps the archive's other timelines: {}", ArchiveTask.describe(e));
        }
    }

    private void deleteNext(ArchiveFolder timeline) {
        try {
            if (!oldFiles.isEmpty()) {
                timeline.delete(oldFiles.remove());
                return;
            }
            timeline.files().deleteEmptyFolder(timeline.name());
            LOG.info("has deleted the old timeline {}", timeline.name());
            runSoon();
        } catch (IOException e) {
            LOG.warn(
                    "cannot delete the old timeline {}: {}",
                    timeline.name(),
                    ArchiveTask.describe(e));
        }
        old = null;
        oldFiles.clear();
    }

    private void findObsolete(ArchiveFolder timeline, FolderListing listing, long horizonMicros)
            throws IOException {
        var backups = listing.backups();
        if (backups.isEmpty()) {
            return;
        }
        var whole = timeline.whole(backups);
        // Without an old base backup, the log before the first one may continue the parent's.
        var start =
                whole.stream()
                        .filter(backup -> backup.at().micros() <= horizonMicros)
                        .filter(backup -> state.isConfirmed(timeline, backup))
                        .reduce((_, later) -> later);
        int first = start.map(backups::indexOf).orElse(0);
        backups.subList(0, first).forEach(backup -> obsolete.add(backup.name()));
        // A manifest that arrived after its files were pruned would fail every verification.
        backups.stream()
                .skip(first)
                .filter(backup -> !whole.contains(backup) && !state.isConfirmed(timeline, backup))
                .forEach(backup -> obsolete.add(backup.name()));
        if (start.isPresent()) {
            findLogBefore(timeline, listing, start.get().at());
        }
        // The next attempt can reuse what a failed base backup has uploaded.
        if (first > 0 || state.status().backup().problem().isEmpty()) {
            findUnusedContents(timeline, backups.subList(first, backups.size()));
        }
    }

    private void findLogBefore(ArchiveFolder timeline, FolderListing listing, LogPoint start)
            throws IOException {
        listing.segments().stream()
                .filter(segment -> segment.last() < start.index())
                .forEach(segment -> obsolete.add(segment.name()));
        listing.gaps().stream()
                .filter(gap -> gap.last() < start.index())
                .forEach(gap -> obsolete.add(gap.name()));
        timeline.restorePoints().stream()
                .filter(point -> point.lsn() < start.lsn())
                .forEach(point -> obsolete.add(point.name()));
    }

    private void findUnusedContents(ArchiveFolder timeline, List<BaseBackup> kept)
            throws IOException {
        var unused = new HashSet<>(timeline.contents().keySet());
        try {
            for (var backup : kept) {
                timeline.read(backup).files().forEach(file -> unused.remove(file.hash()));
            }
        } catch (DamagedFileException e) {
            LOG.warn("keeps the files of all base backups, because {}", e.getMessage());
            return;
        }
        unused.forEach(hash -> obsolete.add(BackupManifest.CONTENTS + "/" + hash));
    }
}
