package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.store.DamagedFileException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads the base backups and the log of a live timeline, and finds what is damaged or missing. It
/// restores nothing, so it needs no disk and little memory. Belongs to one thread.
///
/// The leader prunes meanwhile, which makes files vanish from under a listing. So a fault counts
/// only if the next listing gives it too.
final class TimelineCheck {
    private static final int PASSES_MAX = 5;

    private final ArchiveFolder timeline;
    private final Set<String> whole;
    private final PacedTransfer monitor;

    /// The descriptions of this pass's faults, by file.
    private final Map<String, String> faults = new LinkedHashMap<>();

    private long spoiledIndex;

    /// @param spoiledIndex see [VerificationStatus#spoiledIndex]
    record Result(List<String> faults, long spoiledIndex) {}

    private interface Read {
        void run() throws IOException;
    }

    /// @param whole the files that need not be read again; the check adds to them
    TimelineCheck(ArchiveFolder timeline, Set<String> whole, PacedTransfer monitor) {
        this.timeline = timeline;
        this.whole = whole;
        this.monitor = monitor;
    }

    /// @param archivedIndex an index that the cluster had archived before this call
    /// @throws IOException if the archive cannot be read at all
    Result run(long archivedIndex) throws IOException {
        Set<String> before = Set.of();
        for (int i = 0; i < PASSES_MAX; i++) {
            pass(archivedIndex);
            if (before.containsAll(faults.keySet())) {
                break;
            }
            before = Set.copyOf(faults.keySet());
        }
        return new Result(List.copyOf(faults.values()), spoiledIndex);
    }

    private void pass(long archivedIndex) throws IOException {
        faults.clear();
        spoiledIndex = VerificationStatus.NONE_SPOILED;
        timeline.checkAccess();
        var listing = timeline.list();
        if (listing.backups().isEmpty()) {
            faults.put("", timeline.files().url(timeline.name()) + " has no base backup");
            spoiledIndex = archivedIndex;
            return;
        }
        for (var file : TimelineHistory.files(timeline)) {
            var name = timeline.path(file);
            var _ = isWhole(name, () -> timeline.files().check(name, monitor));
        }
        long newest = listing.backups().getLast().at().index();
        boolean isSpoiled = !reachesTheEnd(listing, archivedIndex);
        for (var backup : listing.backups().reversed()) {
            isSpoiled |= !isWhole(backup) && backup.at().index() == newest;
        }
        for (var segment : listing.segments()) {
            var name = timeline.path(segment.name());
            isSpoiled |=
                    !isWhole(name, () -> timeline.files().check(name, monitor))
                            && segment.last() > newest;
        }
        spoiledIndex = isSpoiled ? newest : spoiledIndex;
    }

    /// Notes the lost entries, and returns whether none is after the newest base backup.
    private boolean reachesTheEnd(FolderListing listing, long archivedIndex) {
        var windows = listing.windows();
        boolean isLost = false;
        for (var window : windows) {
            long end = window.newest().index();
            // No later file shows that the very last segments are lost.
            isLost =
                    listing.lostAfter(window) != null
                            || (window.equals(windows.getLast())
                                    && end < archivedIndex
                                    && listing.gaps().stream().allMatch(gap -> gap.last() <= end));
            if (isLost) {
                faults.put(
                        "after " + end,
                        "the log entries after index %d are missing from %s"
                                .formatted(end, timeline.files().url(timeline.path("log"))));
            }
        }
        return !isLost;
    }

    private boolean isWhole(BaseBackup backup) throws IOException {
        monitor.transferred(0);
        var names = new ArrayList<String>();
        boolean isWhole =
                canRead(
                        timeline.path(backup.name()),
                        () ->
                                timeline.read(backup)
                                        .files()
                                        .forEach(file ->
                                                names.add(timeline.path(file.storedName()))));
        for (var name : names) {
            isWhole &= isWhole(name, () -> timeline.files().checkContent(name, monitor));
        }
        return isWhole;
    }

    /// Reads a file, unless its state is known.
    private boolean isWhole(String name, Read read) throws IOException {
        if (!whole.contains(name) && !faults.containsKey(name) && canRead(name, read)) {
            whole.add(name);
        }
        return whole.contains(name);
    }

    private boolean canRead(String name, Read read) throws IOException {
        var url = timeline.files().url(name);
        try {
            read.run();
            return true;
        } catch (DamagedFileException e) {
            faults.put(name, ArchiveTask.describe(e));
        } catch (IOException e) {
            if (monitor.isEnded()) {
                throw e;
            }
            // An archive that is down must not pass for a thousand damaged files.
            timeline.checkAccess();
            faults.put(
                    name,
                    e instanceof NoSuchFileException
                            ? url + " is missing"
                            : "cannot read %s: %s".formatted(url, ArchiveTask.describe(e)));
        }
        return false;
    }
}
