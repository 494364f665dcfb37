package dev.mainstay.server.archive.recovery;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.LogSegment;
import dev.mainstay.server.archive.folder.RecoveryWindow;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/// Proves that a timeline restores, by restoring all of it in a scratch directory.
///
/// Each base backup must give its digest. From the first base backup of each window, the replayed
/// log must give the digests that the cluster had at each segment's end and at each later base
/// backup. Segments that overlap must agree, and a gap must be one that the cluster has recorded.
public final class ArchiveVerification {
    private final ArchiveFolder timeline;
    private final Path image;
    private final RecoveryProgress progress;

    /// @param image a directory that does not exist, and is deleted afterwards
    public ArchiveVerification(ArchiveFolder timeline, Path image, RecoveryProgress progress) {
        this.timeline = timeline;
        this.image = image;
        this.progress = progress;
    }

    /// Throws at the first fault, naming the file.
    public void run() throws IOException {
        timeline.checkAccess();
        var listing = timeline.list();
        for (var window : listing.windows()) {
            var lost = listing.lostAfter(window);
            if (lost != null) {
                throw new IOException(RecoveryPlan.describeLoss(timeline, lost));
            }
        }
        checkEmptyFiles(listing);
        checkSegments(listing.segments());
        try {
            for (var window : listing.windows()) {
                verify(listing, window);
                progress.say(
                        "verified %s: %s, %d base backups"
                                .formatted(timeline.name(), window, window.backups().size()));
                if (listing.gaps().stream()
                        .anyMatch(gap ->
                                gap.first() <= window.newest().index() + 1
                                        && gap.last() > window.newest().index())) {
                    progress.say("a gap follows: the cluster could not archive its log then");
                }
            }
        } catch (StorageFailure e) {
            throw new IOException("cannot restore into " + image + ": " + e.getMessage(), e);
        } finally {
            DurableFiles.deleteTree(image);
        }
    }

    private void checkEmptyFiles(FolderListing listing) throws IOException {
        var names = new ArrayList<String>();
        timeline.restorePoints().forEach(point -> names.add(point.name()));
        listing.gaps().forEach(gap -> names.add(gap.name()));
        listing.idleMarks().forEach(mark -> names.add(mark.name()));
        for (var name : names) {
            try {
                timeline.files().check(timeline.path(name), TransferMonitor.NONE);
            } catch (NoSuchFileException _) {
                // The running cluster has replaced or pruned the file.
            }
        }
    }

    private void checkSegments(List<LogSegment> segments) throws IOException {
        var monitor = progress.begin("checking the log", bytes(segments));
        LogSegment longest = null;
        for (var segment : segments) {
            timeline.files().check(timeline.path(segment.name()), monitor);
            if (longest != null && segment.first() <= longest.last()) {
                compareOverlap(longest, segment);
            }
            longest = longest == null || segment.last() > longest.last() ? segment : longest;
        }
    }

    private void compareOverlap(LogSegment earlier, LogSegment later) throws IOException {
        try (var one = timeline.read(earlier, TransferMonitor.NONE);
                var other = timeline.read(later, TransferMonitor.NONE)) {
            for (long index = later.first();
                    index <= Math.min(earlier.last(), later.last());
                    index++) {
                if (!Objects.equals(one.nextAfter(index - 1), other.nextAfter(index - 1))) {
                    throw new DamagedFileException(
                            timeline.files().url(timeline.path(later.name())),
                            "its log entry %d differs from that in %s"
                                    .formatted(index, earlier.name()));
                }
            }
        }
    }

    private void verify(FolderListing listing, RecoveryWindow window) throws IOException {
        var digests = new LinkedHashMap<String, StateDigest>();
        // The oldest comes last, and stays in the scratch directory for the replay.
        for (var backup : window.backups().reversed()) {
            digests.put(backup.name(), fetch(backup));
        }
        var segments = listing.chainAfter(window.oldest().index());
        try (var replay = new LogReplay(timeline, image)) {
            for (var digest : digests.entrySet()) {
                replay.expect(digest.getValue(), digest.getKey());
            }
            long begin = System.nanoTime();
            replay.replay(
                    segments,
                    RecoveryTarget.ofIndex(window.newest().index()),
                    progress.begin("replaying the log", bytes(segments)));
            progress.say(replay.describeSpeed(System.nanoTime() - begin));
            if (!segments.isEmpty()) {
                replay.checkContent(segments.getLast().name());
            }
        }
    }

    /// Puts a base backup into the scratch directory, checks it, and returns its digest.
    private StateDigest fetch(BaseBackup backup) throws IOException {
        var manifest = timeline.read(backup);
        DurableFiles.deleteTree(image);
        var phase = "checking the base backup of " + LogPoint.timeText(backup.at().micros());
        timeline.download(
                manifest,
                image,
                progress.begin(phase, ArchiveRestore.storedBytes(timeline, manifest)));
        try (var state = new LogReplay(timeline, image)) {
            state.expect(manifest.digest(), backup.name());
            state.checkContent(backup.name());
        }
        return manifest.digest();
    }

    private static long bytes(List<LogSegment> segments) {
        return segments.stream().mapToLong(LogSegment::bytes).sum();
    }
}
