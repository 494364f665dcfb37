package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.Lineage;
import dev.mainstay.server.archive.folder.StoredSegment;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.DamagedFileException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The files that lead to a target: a base backup, and the segments after it.
///
/// @param timeline the timeline that holds the base backup. Later segments may be in its
///   descendants
/// @param target a time, an LSN or an index
/// @param lineages those that have the target's state, and may tell of a wrong clock after it
public record RecoveryPlan(
        ArchiveFolder timeline,
        BaseBackup backup,
        List<StoredSegment> segments,
        RecoveryTarget target,
        List<Lineage> lineages) {

    public RecoveryPlan {
        lineages = List.copyOf(lineages);
        segments = List.copyOf(segments);
    }

    /// Plans a restore from the names of the archive's files.
    ///
    /// @param timelinePrefix see [TimelineTree#candidates]
    /// @throws IOException if the archive lacks the target, or if the target is ambiguous
    public static RecoveryPlan of(
            ArchiveFiles files,
            @Nullable String timelinePrefix,
            RecoveryTarget target,
            RecoveryProgress progress)
            throws IOException {
        var tree = TimelineTree.read(files);
        var candidates = tree.candidates(timelinePrefix);
        var current = tree.current(candidates);
        if (current.size() == 1 && target.kind() == RecoveryTarget.Kind.NAME) {
            requireKey(current.getFirst().folder());
        }
        var chosen = new TimelineChoice(tree, candidates, progress).choose(target);
        var name = chosen.lineage().timeline().name();
        var others =
                tree.written().stream()
                        .map(ArchivedTimeline::name)
                        .filter(other -> !other.equals(name))
                        .toList();
        if (!others.isEmpty()) {
            progress.say(
                    "takes the timeline %s; --timeline can name another: %s"
                            .formatted(name, String.join(", ", others)));
        }
        return within(chosen, progress);
    }

    /// Throws if the key is wrong, with which a restore point would only seem to be missing.
    private static void requireKey(ArchiveFolder timeline) throws IOException {
        try {
            timeline.checkAccess();
        } catch (DamagedFileException | NoSuchFileException _) {
            // A restore does not need this file, and the others show a wrong key too.
        }
    }

    private static RecoveryPlan within(TimelineChoice.Chosen chosen, RecoveryProgress progress)
            throws IOException {
        var lineage = chosen.lineage();
        var target = chosen.target();
        var usual = Objects.requireNonNull(lastBackupBefore(lineage.listing(), target));
        // Without a whole base backup, the check of the plan names the file that is missing.
        var backup =
                Objects.requireNonNullElse(lastBackupBefore(lineage.listWhole(), target), usual);
        if (!backup.equals(usual)) {
            progress.say(
                    "the base backup %s is incomplete or damaged: takes an older one"
                            .formatted(lineage.folderOf(usual).path(usual.name())));
        }
        var segments = new ArrayList<StoredSegment>();
        var reached = backup.at();
        for (var segment : lineage.chainAfter(reached.index())) {
            if (target.measure(reached) >= target.value()) {
                break;
            }
            segments.add(segment);
            reached = segment.end();
        }
        return new RecoveryPlan(
                lineage.folderOf(backup), backup, segments, target, chosen.sharing());
    }

    private static @Nullable BaseBackup lastBackupBefore(
            FolderListing listing, RecoveryTarget target) {
        for (var window : listing.windows().reversed()) {
            if (target.isIn(window)) {
                return window.backups().stream()
                        .filter(found -> target.measure(found.at()) <= target.value())
                        .toList()
                        .getLast();
            }
        }
        return null;
    }

    static String describeLoss(ArchiveFolder timeline, FolderListing.Gap lost) {
        return "the archive is damaged: the log entries %d to %d are missing from %s"
                .formatted(lost.first(), lost.last(), timeline.files().url(timeline.path("log")));
    }
}
