package dev.mainstay.server.archive.recovery;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.Lineage;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.LogSegment;
import dev.mainstay.server.archive.folder.RecoveryWindow;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.folder.StoredSegment;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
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
import org.jspecify.annotations.Nullable;

/// Proves that a timeline restores, by restoring all of it in a scratch directory.
///
/// Each base backup must give its digest. From the first base backup of each window, the replayed
/// log must give the digests that the cluster had at each segment's end and at each later base
/// backup. Segments that overlap must agree, and a gap must be one that the cluster has recorded.
/// The log of a promoted cluster is replayed from the last base backup before its fork.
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

    /// Verifies the timelines among which a restore chooses, and that their newest states can be
    /// restored.
    ///
    /// @param timelinePrefix see [TimelineTree#candidates]
    public static void runAll(
            ArchiveFiles files,
            @Nullable String timelinePrefix,
            Path image,
            RecoveryProgress progress)
            throws IOException {
        var tree = TimelineTree.read(files);
        var candidates = tree.candidates(timelinePrefix);
        for (var timeline : candidates) {
            new ArchiveVerification(timeline.folder(), image, progress).run();
        }
        var current = tree.current(candidates);
        for (var timeline : current) {
            var _ = TimelineChoice.requireEnd(tree.lineage(timeline));
            TimelineChoice.sayIfLeft(timeline, progress);
        }
        if (current.size() > 1) {
            progress.say(
                    "a restore of the newest state needs --timeline, to choose between "
                            + String.join(
                                    " and ",
                                    current.stream().map(ArchivedTimeline::name).toList()));
        }
    }

    /// Throws at the first fault, naming the file.
    public void run() throws IOException {
        timeline.checkAccess();
        var lineage = Lineage.read(timeline);
        var listing = lineage.timeline().listing();
        for (var window : listing.windows()) {
            var lost = listing.lostAfter(window);
            if (lost != null) {
                throw new IOException(RecoveryPlan.describeLoss(timeline, lost));
            }
        }
        checkEmptyFiles(listing);
        checkSegments(listing.segments());
        try {
            for (var whole : lineage.ownWindows(lineage.listing())) {
                var window = fromLastInherited(lineage, whole);
                verify(lineage, window);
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

    /// Leaves the earlier base backups of the ancestors to the verification of their own timelines.
    private static RecoveryWindow fromLastInherited(Lineage lineage, RecoveryWindow window) {
        var backups = window.backups();
        var own = lineage.timeline().listing().backups();
        int inherited = (int) backups.stream().filter(backup -> !own.contains(backup)).count();
        return new RecoveryWindow(
                backups.subList(Math.max(0, inherited - 1), backups.size()), window.newest());
    }

    private void checkEmptyFiles(FolderListing listing) throws IOException {
        var names = new ArrayList<>(TimelineHistory.files(timeline));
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

    private void verify(Lineage lineage, RecoveryWindow window) throws IOException {
        var digests = new LinkedHashMap<String, StateDigest>();
        // The oldest comes last, and stays in the scratch directory for the replay.
        for (var backup : window.backups().reversed()) {
            var holder = lineage.folderOf(backup);
            digests.put(url(holder, backup), fetch(holder, backup));
        }
        var segments = lineage.chainAfter(window.oldest().index());
        try (var replay = new LogReplay(image)) {
            for (var digest : digests.entrySet()) {
                replay.expect(digest.getValue(), digest.getKey());
            }
            long begin = System.nanoTime();
            replay.replay(
                    segments,
                    RecoveryTarget.ofIndex(window.newest().index()),
                    progress.begin(
                            "replaying the log",
                            bytes(segments.stream().map(StoredSegment::file).toList())),
                    LogReplay.Remainder.IGNORED);
            progress.say(replay.describeSpeed(System.nanoTime() - begin));
            if (!segments.isEmpty()) {
                replay.checkContent(segments.getLast().url());
            }
        }
    }

    /// Puts a base backup into the scratch directory, checks it, and returns its digest.
    private StateDigest fetch(ArchiveFolder holder, BaseBackup backup) throws IOException {
        var manifest = holder.read(backup);
        DurableFiles.deleteTree(image);
        var phase = "checking the base backup of " + LogPoint.timeText(backup.at().micros());
        holder.download(
                manifest,
                image,
                progress.begin(phase, ArchiveRestore.storedBytes(holder, manifest)));
        try (var state = new LogReplay(image)) {
            state.expect(manifest.digest(), url(holder, backup));
            state.checkContent(url(holder, backup));
        }
        return manifest.digest();
    }

    private static String url(ArchiveFolder holder, BaseBackup backup) {
        return holder.files().url(holder.path(backup.name()));
    }

    private static long bytes(List<LogSegment> segments) {
        return segments.stream().mapToLong(LogSegment::bytes).sum();
    }
}
