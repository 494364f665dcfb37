package dev.mainstay.server.archive.recovery;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderChoice;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.LogSegment;
import dev.mainstay.server.archive.folder.RecoveryWindow;
import dev.mainstay.server.archive.folder.RestorePoint;
import dev.mainstay.server.archive.recovery.RecoveryTarget.Kind;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.support.LsnText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files that lead to a target: a base backup, and the segments after it.
///
/// @param target a time, an LSN or an index
public record RecoveryPlan(
        ArchiveFolder timeline,
        BaseBackup backup,
        List<LogSegment> segments,
        RecoveryTarget target) {
    public RecoveryPlan {
        segments = List.copyOf(segments);
    }

    /// Plans a restore from the names of the archive's files.
    ///
    /// @param timelinePrefix see [FolderChoice#candidates]
    /// @throws IOException if no timeline has the target, or if several have it
    public static RecoveryPlan of(
            ArchiveFiles files,
            @Nullable String timelinePrefix,
            RecoveryTarget target,
            RecoveryProgress progress)
            throws IOException {
        var candidates = FolderChoice.candidates(files, timelinePrefix);
        if (candidates.size() == 1) {
            requireKey(candidates.getFirst());
        }
        var plans = new ArrayList<RecoveryPlan>();
        for (var timeline : candidates) {
            var plan = within(timeline, target, progress);
            if (plan != null) {
                plans.add(plan);
            }
        }
        if (plans.isEmpty()) {
            var problem =
                    target.kind() == Kind.NAME
                            ? " is not in the recovery window; the archive has:"
                            : " is outside the recovery window; the archive has:";
            throw new IOException(
                    target
                            + problem
                            + FolderChoice.describe(FolderChoice.restorable(files))
                            + losses(candidates)
                            + "\n"
                            + "A running cluster archives its newest commits at: SELECT"
                            + " pg_switch_wal()");
        }
        var chosen = FolderChoice.only(plans.stream().map(RecoveryPlan::timeline).toList());

        var others =
                FolderChoice.restorable(files).stream()
                        .map(ArchiveFolder::name)
                        .filter(name -> !name.equals(chosen.name()))
                        .toList();
        if (!others.isEmpty()) {
            progress.say(
                    "takes the timeline %s; --timeline can name another: %s"
                            .formatted(chosen.name(), String.join(", ", others)));
        }
        var plan = plans.getFirst();
        if (target.kind() == Kind.NEWEST) {
            plan.requireEndOfLog(progress);
        }
        return plan;
    }

    /// Throws if the key is wrong, with which a restore point would only seem to be missing.
    private static void requireKey(ArchiveFolder timeline) throws IOException {
        try {
            timeline.checkAccess();
        } catch (DamagedFileException | NoSuchFileException _) {
            // A restore does not need this file, and the others show a wrong key too.
        }
    }

    private static @Nullable RecoveryPlan within(
            ArchiveFolder timeline, RecoveryTarget asked, RecoveryProgress progress)
            throws IOException {
        var listing = timeline.list();
        var windows = listing.windows();
        var target =
                switch (asked.kind()) {
                    case TIME, LSN, INDEX -> asked;
                    case NEWEST -> RecoveryTarget.ofIndex(windows.getLast().newest().index());
                    case NAME -> resolve(timeline, asked.name(), progress);
                };
        if (target == null) {
            return null;
        }
        // Without a whole base backup, the check of the plan names the file that is missing.
        var usual = within(timeline, listing, target);
        var whole = usual == null ? null : within(timeline, timeline.listWhole(), target);
        if (usual != null
                && whole != null
                && usual.backup.at().index() > whole.backup.at().index()) {
            progress.say(
                    "the base backup %s is incomplete or damaged: takes an older one"
                            .formatted(timeline.path(usual.backup.name())));
        }
        return whole == null ? usual : whole;
    }

    private static @Nullable RecoveryPlan within(
            ArchiveFolder timeline, FolderListing listing, RecoveryTarget target) {
        for (var window : listing.windows().reversed()) {
            if (target.isIn(window)) {
                return within(timeline, listing, window, target);
            }
        }
        return null;
    }

    private static RecoveryPlan within(
            ArchiveFolder timeline,
            FolderListing listing,
            RecoveryWindow window,
            RecoveryTarget target) {
        var backup =
                window.backups().stream()
                        .filter(found -> target.measure(found.at()) <= target.value())
                        .toList()
                        .getLast();
        var segments = new ArrayList<LogSegment>();
        var reached = backup.at();
        for (var segment : listing.chainAfter(reached.index())) {
            if (target.measure(reached) >= target.value()) {
                break;
            }
            segments.add(segment);
            reached = segment.end();
        }
        return new RecoveryPlan(timeline, backup, segments, target);
    }

    /// Returns the LSN of the newest restore point with this name, or null if there is none.
    private static @Nullable RecoveryTarget resolve(
            ArchiveFolder timeline, String name, RecoveryProgress progress) throws IOException {
        var hash = timeline.hashOf(name);
        var lsns =
                timeline.restorePoints().stream()
                        .filter(point -> point.nameHash().equals(hash))
                        .map(RestorePoint::lsn)
                        .toList();
        if (lsns.size() > 1) {
            progress.say(
                    "%d restore points are named \"%s\": takes the newest, at LSN %s; the one before is at %s"
                            .formatted(
                                    lsns.size(),
                                    name,
                                    LsnText.of(lsns.getLast()),
                                    LsnText.of(lsns.get(lsns.size() - 2))));
        }
        return lsns.isEmpty() ? null : new RecoveryTarget(Kind.LSN, lsns.getLast(), "");
    }

    /// Refuses to pass off an older state as the newest because a file is missing.
    private void requireEndOfLog(RecoveryProgress progress) throws IOException {
        var listing = timeline.list();
        var window = listing.windows().getLast();
        var lost = listing.lostAfter(window);
        if (lost != null) {
            throw new IOException(
                    "%s; the last state before them is --target-lsn %s"
                            .formatted(
                                    describeLoss(timeline, lost),
                                    LsnText.of(window.newest().lsn())));
        }
        if (listing.gaps().stream().anyMatch(gap -> gap.last() > window.newest().index())) {
            progress.say(
                    "the cluster went on after this state, but the archive has a gap there and no"
                            + " later base backup");
        }
    }

    private static String losses(List<ArchiveFolder> timelines) throws IOException {
        var text = new StringBuilder();
        for (var timeline : timelines) {
            var listing = timeline.list();
            for (var window : listing.windows()) {
                var lost = listing.lostAfter(window);
                text.append(lost == null ? "" : "\n" + describeLoss(timeline, lost));
            }
        }
        return text.toString();
    }

    static String describeLoss(ArchiveFolder timeline, FolderListing.Gap lost) {
        return "the archive is damaged: the log entries %d to %d are missing from %s"
                .formatted(lost.first(), lost.last(), timeline.files().url(timeline.path("log")));
    }
}
