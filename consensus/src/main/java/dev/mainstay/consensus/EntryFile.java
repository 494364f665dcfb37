package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One segment of [EntryFiles]. Each record is the length of an entry's bytes (4), a CRC32C of the
/// rest (4), the term (8), the index (8) and the bytes. Not thread-safe.
final class EntryFile {

    private static final String PREFIX = "log_";
    private static final int HEADER_BYTES = 24;
    private static final int CHECKED_FROM = 8;

    private final Path file;
    private final long first;

    /// Where each record ends. Null until the file has been read.
    private int @Nullable [] ends;

    private int count;

    EntryFile(Path directory, long first) {
        this.file = directory.resolve(PREFIX + first);
        this.first = first;
    }

    /// Returns the segments in a directory, oldest first.
    static List<EntryFile> in(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(PREFIX + "[0-9]{1,18}"))
                    .map(name -> Long.parseLong(name.substring(PREFIX.length())))
                    .sorted()
                    .map(index -> new EntryFile(directory, index))
                    .toList();
        }
    }

    Path path() {
        return file;
    }

    long first() {
        return first;
    }

    /// Returns the index that follows the last intact record.
    long next() throws IOException {
        var _ = ends();
        return first + count;
    }

    /// Returns the size of the intact records.
    int bytes() throws IOException {
        return start(next());
    }

    private int start(long index) throws IOException {
        return index == first ? 0 : ends()[(int) (index - first - 1)];
    }

    private int[] ends() throws IOException {
        var known = ends;
        if (known != null) {
            return known;
        }
        var all = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        ends = new int[16];
        while (decode(all, first + count) != null) {
            addEnd(all.position());
        }
        return Objects.requireNonNull(ends);
    }

    private void addEnd(int end) throws IOException {
        var known = ends();
        if (count == known.length) {
            known = Arrays.copyOf(known, 2 * count);
            ends = known;
        }
        known[count++] = end;
    }

    /// Reads one record; returns null if it is cut off, damaged or not the one at `index`.
    private static @Nullable CommittedEntry decode(ByteBuffer from, long index) {
        int start = from.position();
        int length = from.remaining() < HEADER_BYTES ? -1 : from.getInt(start);
        if (length < 0
                || length > from.remaining() - HEADER_BYTES
                || from.getInt(start + 4) != checksum(from, start, length)
                || from.getLong(start + 16) != index) {
            return null;
        }
        from.position(start + HEADER_BYTES + length);
        var at = new LogPosition(from.getLong(start + 8), new LogIndex(index));
        return new CommittedEntry(at, from.slice(start + HEADER_BYTES, length));
    }

    private static int checksum(ByteBuffer records, int start, int length) {
        var crc = new CRC32C();
        crc.update(records.slice(start + CHECKED_FROM, HEADER_BYTES - CHECKED_FROM + length));
        return (int) crc.getValue();
    }

    /// Appends entries durably, in place of whatever a crash has left after the intact records.
    void append(List<CommittedEntry> entries) throws IOException {
        int offset = bytes();
        var records =
                ByteBuffer.allocate(
                        entries.stream().mapToInt(e -> HEADER_BYTES + e.bytes().remaining()).sum());
        for (var entry : entries) {
            int start = records.position();
            int length = entry.bytes().remaining();
            records.putInt(length).putInt(0).putLong(entry.at().term());
            records.putLong(entry.at().index().value()).put(entry.bytes());
            records.putInt(start + 4, checksum(records, start, length));
        }
        try (var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(offset);
            DurableFiles.writeSteadily(channel, records.flip(), offset);
            channel.force(false);
        }
        for (var entry : entries) {
            offset += HEADER_BYTES + entry.bytes().remaining();
            addEnd(offset);
        }
    }

    /// Returns the entries from `from` up to `last`, or up to the one that reaches `bytesMax`.
    /// Returns fewer if the file is damaged.
    List<CommittedEntry> read(long from, long last, int bytesMax) throws IOException {
        var entries = new ArrayList<CommittedEntry>();
        long limit = Math.min(next(), last + 1);
        if (from >= limit) {
            return entries;
        }
        int offset = start(from);
        long to = from + 1;
        while (to < limit && start(to) - offset < bytesMax) {
            to++;
        }
        var records = ByteBuffer.allocate(start(to) - offset);
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            int read = 0;
            while (records.hasRemaining() && read >= 0) {
                read = channel.read(records, (long) offset + records.position());
            }
        }
        records.flip();
        for (var entry = decode(records, from);
                entry != null;
                entry = decode(records, from + entries.size())) {
            entries.add(entry);
        }
        return entries;
    }
}
