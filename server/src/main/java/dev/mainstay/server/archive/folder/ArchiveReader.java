package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.statemachine.mvcc.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Follows one timeline of an archive: gives its newest base backup, and its log as it grows.
///
/// A reader that continues where its last read ended keeps the segment open, so each segment is
/// downloaded once. A read at the end of the log costs one listing. Thread-safe.
public final class ArchiveReader implements EntrySource, AutoCloseable {
    /// What an entry counts against the size of a read, besides its commands.
    private static final int ENTRY_BYTES = 32;

    private final ArchiveFolder timeline;

    /// The segments that the last listing found, ordered by their last index.
    private List<LogSegment> listed = List.of();

    /// The segment that the last read ended in.
    private @Nullable SegmentContent open;

    /// The last index that was read from `open`.
    private long openAfter;

    private ArchiveReader(ArchiveFolder timeline) {
        this.timeline = timeline;
    }

    /// @param timeline the start of a timeline's name; null if the archive has only one cluster's
    public static ArchiveReader open(String url, ArchiveAccess access, @Nullable String timeline)
            throws IOException {
        var files = ArchiveFiles.open(url, access);
        try {
            var chosen = FolderChoice.only(FolderChoice.candidates(files, timeline));
            chosen.checkAccess();
            return new ArchiveReader(chosen);
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    /// Returns the name of the timeline that this reader follows.
    public String timeline() {
        return timeline.name();
    }

    /// Returns the id of the cluster that writes the timeline.
    public long clusterId() {
        return timeline.clusterId();
    }

    /// Writes the state of the newest base backup into `directory`, unmodified, and returns its
    /// position.
    public Position writeNewestBase(Path directory) throws IOException {
        var backups = timeline.backups();
        if (backups.isEmpty()) {
            throw new IOException("the timeline " + timeline.name() + " has no base backup");
        }
        var manifest = timeline.read(backups.getLast());
        timeline.download(manifest, directory, TransferMonitor.NONE);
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
                if (++openAfter == content.digest().position().index()) {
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
        var segment = findAfter(after);
        if (segment == null) {
            listed = timeline.segmentsAfter(after);
            segment = findAfter(after);
        }
        if (segment != null) {
            open = timeline.read(segment, TransferMonitor.NONE);
        } else if (listed.isEmpty()) {
            // An archive that is not mounted must not look like an idle cluster.
            timeline.checkAccess();
            requireNoSuccessor();
        } else if (timeline.backups().stream().anyMatch(backup -> backup.at().index() > after)) {
            throw new EntriesGoneException(after + 1, listed.getFirst().first());
        }
        return open;
    }

    /// Throws if the cluster has left this timeline for a later one, as it does after a promotion,
    /// or when archiving is turned off and on. That must not look like an idle cluster either.
    private void requireNoSuccessor() throws IOException {
        for (var other : ArchiveFolder.all(timeline.files())) {
            boolean isLater =
                    other.clusterId() == clusterId() && other.name().compareTo(timeline()) > 0;
            var theirs = isLater ? other.backups() : List.<BaseBackup>of();
            if (!theirs.isEmpty()
                    && timeline.list().windows().stream()
                            .allMatch(own ->
                                    own.newest().micros() < theirs.getFirst().at().micros())) {
                throw new IOException(
                        "the cluster now archives into another timeline. To go on: mainstay site follow %s#%s"
                                .formatted(timeline.files().url(), other.name()));
            }
        }
    }

    private @Nullable LogSegment findAfter(long after) {
        return listed.stream()
                .filter(segment -> segment.first() <= after + 1 && segment.last() > after)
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
        timeline.files().close();
    }
}
