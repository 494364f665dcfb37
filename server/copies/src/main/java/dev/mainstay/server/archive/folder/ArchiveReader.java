package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Follows one [Lineage] of an archive: gives its newest base backup, and its log as it grows. The
/// [FollowedTimeline] is chosen when the reader opens; [#isLeft] tells when to open another reader.
///
/// A reader that continues where its last read ended keeps the segment open, so each segment is
/// downloaded once. A read at the end of the log lists the new segments and the timelines' names.
/// Thread-safe.
public final class ArchiveReader implements EntrySource, AutoCloseable {
    /// What an entry counts against the size of a read, besides its commands.
    private static final int ENTRY_BYTES = 32;

    /// How often all timelines are listed while another one may yet take over.
    private static final Duration REVIEW = Duration.ofSeconds(10);

    /// A timeline that is silent for this long while another one goes on is taken for dead.
    private static final Duration SILENCE = Duration.ofMinutes(5);

    private final ArchiveFolder folder;
    private FollowedTimeline followed;
    private Deadline nextReview = Deadline.now();
    private boolean isLeft;

    /// The segments that the last listing found, ordered by their last index.
    private List<StoredSegment> listed = List.of();

    /// Whether `listed` has been filled from `followed`, which saves the first listing.
    private boolean hasStarted;

    /// The segment that the last read ended in.
    private @Nullable SegmentContent open;

    /// The last index that was read from `open`, and the last that may be read.
    private long openAfter;

    private long openEnd;

    private ArchiveReader(FollowedTimeline followed) {
        this.followed = followed;
        folder = followed.timeline().folder();
    }

    /// @param timeline the start of the name of the timeline to begin with; null for the newest
    /// @param reached the timeline that the caller's state has reached; empty if it is not known
    public static ArchiveReader open(
            String url, ArchiveAccess access, @Nullable String timeline, String reached)
            throws IOException {
        var files = ArchiveFiles.openWithTimeout(url, access);
        try {
            var chosen = FollowedTimeline.choose(TimelineTree.read(files), timeline, reached);
            checkAccess(chosen.timeline().folder());
            return new ArchiveReader(chosen);
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    /// Like [ArchiveFolder#checkAccess], with a message that is more than a path.
    private static void checkAccess(ArchiveFolder timeline) throws IOException {
        try {
            timeline.checkAccess();
        } catch (NoSuchFileException e) {
            throw new IOException(e.getMessage() + " is missing", e);
        }
    }

    /// Returns the timeline that this reader follows, as it was last listed.
    public synchronized FollowedTimeline followed() {
        return followed;
    }

    /// Returns the promotions that the followed cluster's state names; null if the timeline has not
    /// recorded them.
    public @Nullable String promotions() throws IOException {
        return followed().timeline().history().isRecorded()
                ? TimelineHistory.promotions(folder)
                : null;
    }

    /// Returns whether a promoted cluster has taken over in a later timeline.
    public synchronized boolean isLeft() {
        return isLeft;
    }

    /// Writes the state of the newest base backup into `directory`, unmodified, and returns its
    /// position.
    public Position writeNewestBase(Path directory) throws IOException {
        var lineage = Lineage.read(folder);
        var backups = lineage.listWhole().backups();
        if (backups.isEmpty()) {
            throw new IOException("the timeline " + folder.name() + " has no base backup");
        }
        var holder = lineage.folderOf(backups.getLast());
        var manifest = holder.read(backups.getLast());
        holder.download(manifest, directory, TransferMonitor.NONE);
        return manifest.digest().position();
    }

    /// {@inheritDoc}
    ///
    /// Missing entries count as gone only once a newer base backup exists. Until then a member may
    /// still supply them, and starting again would not help.
    @Override
    public synchronized List<CommittedEntry> readAfter(LogIndex after, int bytesMax)
            throws IOException {
        var entries = new ArrayList<CommittedEntry>();
        try {
            var content =
                    open != null && openAfter == after.value() ? open : openAfter(after.value());
            openAfter = after.value();
            for (long bytes = 0; content != null && (entries.isEmpty() || bytes < bytesMax); ) {
                var entry = Objects.requireNonNull(content.nextAfter(openAfter));
                entries.add(entry);
                bytes += ENTRY_BYTES + entry.bytes().remaining();
                if (++openAfter == openEnd) {
                    closeSegment();
                    break;
                }
            }
            return entries;
        } catch (IOException e) {
            listed = List.of();
            closeSegment();
            throw e;
        }
    }

    private @Nullable SegmentContent openAfter(long after) throws IOException {
        closeSegment();
        if (!hasStarted) {
            hasStarted = true;
            listed = followed.lineage().chainAfter(after);
        }
        if (findAfter(after) == null) {
            listed =
                    folder.segmentsAfter(after).stream()
                            .map(file -> new StoredSegment(folder, file, file.end()))
                            .toList();
        }
        if (listed.isEmpty()) {
            // An archive that is not mounted must not look like an idle cluster.
            checkAccess(folder);
            reviewTimelines();
            return null;
        }
        if (findAfter(after) == null) {
            listAncestors(after);
        }
        var segment = Objects.requireNonNull(findAfter(after));
        openEnd = segment.end().index();
        open = segment.read(TransferMonitor.NONE);
        return open;
    }

    /// Lists the segments after an index that is before the timeline's next segment, and throws if
    /// no ancestor has them either.
    private void listAncestors(long after) throws IOException {
        long next = listed.getFirst().file().first();
        var lineage = Lineage.read(folder);
        listed = lineage.chainAfter(after);
        if (!listed.isEmpty()) {
            return;
        }
        if (lineage.listWhole().backups().stream()
                .anyMatch(backup -> backup.at().index() > after)) {
            throw new EntriesGoneException(after + 1, next);
        }
        throw new IOException(
                "the log entries %d to %d are not in the archive, and %s has no later base backup yet"
                        .formatted(after + 1, next - 1, folder.name()));
    }

    /// Notices that another timeline has taken over, which must not look like an idle cluster
    /// either.
    private void reviewTimelines() throws IOException {
        var names = ArchiveFolder.all(folder.files()).stream().map(ArchiveFolder::name).toList();
        if (followed.knowsAll(names) && (followed.isSettled() || !nextReview.hasPassed())) {
            return;
        }
        var now = FollowedTimeline.choose(TimelineTree.read(folder.files()), folder.name(), "");
        isLeft = !now.timeline().name().equals(folder.name());
        if (!isLeft) {
            now.requireCurrent(SILENCE);
            followed = now;
            nextReview = Deadline.in(REVIEW);
        }
    }

    private @Nullable StoredSegment findAfter(long after) {
        return listed.stream()
                .filter(segment ->
                        segment.file().first() <= after + 1 && segment.end().index() > after)
                .findFirst()
                .orElse(null);
    }

    private void closeSegment() {
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException _) {
            // Nothing more is wanted from the segment.
        }
        open = null;
    }

    @Override
    public synchronized void close() {
        closeSegment();
        folder.files().close();
    }
}
