package dev.mainstay.server.archive;

import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.ArchivedTimeline;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.TimelineHistory;
import dev.mainstay.server.archive.folder.TimelineHistory.Parent;
import dev.mainstay.server.archive.folder.TimelineTree;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A timeline that the leader has just begun, with its [TimelineHistory].
///
/// @param afterIndex the index after which the timeline's log begins
record NewTimeline(ArchiveFolder folder, long afterIndex) {

    /// @param previous the timeline that this cluster has written so far; empty if there is none
    static NewTimeline begin(
            ArchiveFiles files,
            Gateway gateway,
            EntrySource entries,
            String previous,
            boolean isTrial,
            long nowMicros)
            throws IOException {
        ArchiveFork fork;
        Epochs epochs;
        long index;
        try (var view = gateway.store().openReadView()) {
            var at = view.position();
            index = at.index();
            fork =
                    previous.isEmpty()
                            ? ArchiveFork.of(view)
                            : new ArchiveFork(previous, index, at.lsn(), at.micros(), 0);
            epochs = Epochs.of(view);
        }
        // A planned switch hands the real database to this site, whatever the site once was.
        boolean hasTakenOver =
                fork != null
                        && fork.promotedMicros() != 0
                        && !new ArchiveFolder(files, fork.timeline()).isTrial()
                        && !epochs.promotions().isEmpty()
                        && epochs.promotions().getLast().fence() != 0;
        var folder =
                ArchiveFolder.create(
                        files,
                        gateway.clusterId(),
                        (isTrial && !hasTakenOver) || epochs.isCopy(),
                        nowMicros);
        var tree = TimelineTree.read(files);
        var parent = fork == null ? null : tree.find(fork.timeline());
        TimelineHistory.write(
                folder,
                tree,
                fork == null ? null : link(fork, parent),
                EpochSettings.promotionsText(epochs));
        if (fork == null || parent == null || fork.promotedMicros() == 0) {
            return new NewTimeline(folder, index);
        }
        return new NewTimeline(folder, connectingIndex(fork, parent, entries, index));
    }

    private static Parent link(ArchiveFork fork, @Nullable ArchivedTimeline parent) {
        return new Parent(
                fork.timeline(),
                new LogPoint(fork.index(), fork.lsn(), fork.micros()),
                fork.promotedMicros(),
                parent == null ? fork.timeline() : parent.root());
    }

    /// Returns the index from which a promoted cluster's log continues its parent's, so that it can
    /// be restored before its first base backup. A standby may have entries that its lost primary
    /// had not archived.
    ///
    /// @param now the result if this member no longer has the entries
    private static long connectingIndex(
            ArchiveFork fork, ArchivedTimeline parent, EntrySource entries, long now)
            throws IOException {
        long archived = Math.min(parent.listing().lastIndex(), fork.index());
        for (long after : List.of(archived, fork.index())) {
            try {
                if (after >= 0 && !entries.readAfter(new LogIndex(after), 1).isEmpty()) {
                    return after;
                }
            } catch (EntriesGoneException _) {
                // The old primary may yet archive the entries up to the fork.
            }
        }
        return now;
    }
}
