package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of the cluster's own timeline that `ha.archive_retention` no longer needs.
/// Belongs to the [LeaderArchiver]'s thread, which runs it only while no base backup is requested.
///
/// The newest base backup from before the retention period stays, with everything after it. Base
/// backups are deleted first, so that an interrupted run leaves none that lacks its files or log.
final class ArchivePruner {
    private static final Logger LOG = LoggerFactory.getLogger(ArchivePruner.class);
    private static final long PERIOD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /// Files are deleted for this long at a time, so that the log is archived in between.
    private static final Duration SLICE = Duration.ofMillis(300);

    private final ArchiveState state;
    private final Deque<String> obsolete = new ArrayDeque<>();
    private Deadline due = Deadline.now();

    ArchivePruner(ArchiveState state) {
        this.state = state;
    }

    void runSoon() {
        due = Deadline.now();
    }

    /// Forgets what was to be deleted, because another leader may have reused it since.
    void abandon() {
        obsolete.clear();
    }

    /// Deletes some files if that is due, and returns whether more are left.
    boolean step(
            ArchiveFolder timeline, long term, ArchiveSettings settings, TransferMonitor monitor)
            throws IOException {
        if (obsolete.isEmpty() && due.hasPassed()) {
            long quarter = TimeUnit.NANOSECONDS.convert(settings.retention().dividedBy(4));
            long nanos = Math.clamp(quarter, TimeUnit.SECONDS.toNanos(1), PERIOD_NANOS_MAX);
            due = Deadline.in(Duration.ofNanos(nanos));
            findObsolete(
                    timeline,
                    ArchiveState.nowMicros() - TimeUnit.MICROSECONDS.convert(settings.retention()));
            timeline.files().deleteUnfinished(timeline.name());
        }
        var sliceEnd = Deadline.in(SLICE);
        if (!obsolete.isEmpty()) {
            state.proveLeadership(term);
        }
        while (!obsolete.isEmpty() && !sliceEnd.hasPassed()) {
            timeline.delete(obsolete.remove());
            monitor.transferred(0);
        }
        return !obsolete.isEmpty();
    }

    private void findObsolete(ArchiveFolder timeline, long horizonMicros) throws IOException {
        var listing = timeline.list();
        var backups = listing.backups();
        if (backups.isEmpty()) {
            return;
        }
        int first =
                Math.max(
                        0,
                        (int)
                                        backups.stream()
                                                .filter(backup ->
                                                        backup.at().micros() <= horizonMicros)
                                                .count()
                                - 1);
        var start = backups.get(first).at();
        backups.subList(0, first).forEach(backup -> obsolete.add(backup.name()));
        listing.segments().stream()
                .filter(segment -> segment.last() < start.index())
                .forEach(segment -> obsolete.add(segment.name()));
        listing.gaps().stream()
                .filter(gap -> gap.last() < start.index())
                .forEach(gap -> obsolete.add(gap.name()));
        timeline.restorePoints().stream()
                .filter(point -> point.lsn() < start.lsn())
                .forEach(point -> obsolete.add(point.name()));
        // The next attempt can reuse what a failed base backup has uploaded.
        if (first > 0 || state.status().backup().problem().isEmpty()) {
            findUnusedContents(timeline, backups.subList(first, backups.size()));
        }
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
