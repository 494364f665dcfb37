package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The committed entries that a node has pulled from another node, in segment files. They make the
/// state durable between its flushes, and serve the node's own downstreams. Thread-safe.
///
/// Every entry here exists elsewhere too. So damage is not fatal: a damaged entry counts as gone.
public final class EntryFiles implements EntrySource {

    private final Path directory;
    private final long segmentBytes;

    /// By first index. Guarded by `this`.
    private final NavigableMap<Long, EntryFile> segments = new TreeMap<>();

    /// Opens the files in `directory`, which is created if needed.
    public EntryFiles(Path directory, long segmentBytes) throws IOException {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        Files.createDirectories(directory);
        EntryFile.in(directory).forEach(segment -> segments.put(segment.first(), segment));
        if (!segments.isEmpty()) {
            // A killed process may only have written its last entries, which are applied next.
            try (var last = FileChannel.open(segments.lastEntry().getValue().path())) {
                last.force(false);
            }
            DurableFiles.syncDirectory(directory);
        }
    }

    /// Returns the last index, or [LogIndex#NONE] if there are no files.
    public synchronized LogIndex last() throws IOException {
        return segments.isEmpty()
                ? LogIndex.NONE
                : new LogIndex(segments.lastEntry().getValue().next() - 1);
    }

    /// Appends entries durably. They must follow the last entry, if there is one.
    public synchronized void append(List<CommittedEntry> entries) throws IOException {
        long first = entries.getFirst().at().index().value();
        assert segments.isEmpty() || first == last().value() + 1 : first + " after " + last();
        boolean isNew =
                segments.isEmpty() || segments.lastEntry().getValue().bytes() >= segmentBytes;
        if (isNew) {
            segments.put(first, new EntryFile(directory, first));
        }
        segments.lastEntry().getValue().append(entries);
        if (isNew) {
            DurableFiles.syncDirectory(directory);
        }
    }

    @Override
    public List<CommittedEntry> readAfter(LogIndex after, int bytesMax) throws IOException {
        return read(after, last(), bytesMax);
    }

    /// Like [#readAfter], for a reader that may have the entries up to `last`.
    public synchronized List<CommittedEntry> read(LogIndex after, LogIndex last, int bytesMax)
            throws IOException {
        long wanted = after.value() + 1;
        if (wanted > last.value()) {
            return List.of();
        }
        var segment = segments.floorEntry(wanted);
        var entries =
                segment == null
                        ? List.<CommittedEntry>of()
                        : segment.getValue().read(wanted, last.value(), bytesMax);
        if (entries.isEmpty()) {
            var later = segments.higherKey(wanted);
            throw new EntriesGoneException(wanted, later == null ? last.value() + 1 : later);
        }
        return entries;
    }

    /// See [ReplicatedLog#closedBytesAfter].
    public synchronized long closedBytesAfter(LogIndex index) throws IOException {
        long bytes = 0;
        for (var segment : segments.values()) {
            var next = segments.higherKey(segment.first());
            bytes += next != null && next > index.value() + 1 ? Files.size(segment.path()) : 0;
        }
        return bytes;
    }

    /// Deletes old segments that end at or before `limit`, until at most `keptBytes` of such
    /// segments are left. The newest segment stays.
    public synchronized void purge(LogIndex limit, long keptBytes) throws IOException {
        var newest = segments.floorKey(limit.value() + 1);
        if (newest == null) {
            return;
        }
        long bytes = 0;
        for (var segment : List.copyOf(segments.headMap(newest, false).descendingMap().values())) {
            bytes += Files.size(segment.path());
            if (bytes > keptBytes) {
                Files.delete(segment.path());
                segments.remove(segment.first());
            }
        }
    }

    /// Deletes all entries durably, because the state will go on from another position.
    public synchronized void clear() throws IOException {
        while (!segments.isEmpty()) {
            Files.deleteIfExists(segments.pollLastEntry().getValue().path());
        }
        DurableFiles.syncDirectory(directory);
    }
}
