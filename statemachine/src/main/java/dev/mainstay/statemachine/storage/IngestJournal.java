package dev.mainstay.statemachine.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// The file in which [FileIngestion] announces each file before it ingests it. A record is its
/// length, its checksum, and the fields of [Entry]. Belongs to the writing thread.
final class IngestJournal {
    private static final int FRAME_BYTES = 8;

    private final Path file;

    /// @param number counts the ingested files of the store
    /// @param firstValueSum the [#checksum] of the value of `first`
    record Entry(long number, ColumnFamily family, Bounds keys, int firstValueSum) {}

    /// The first and the last key of a file.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Bounds(byte[] first, byte[] last) {}

    IngestJournal(Path directory) {
        file = directory.resolve("INGESTED");
    }

    static int checksum(byte[] bytes) {
        var sum = new CRC32C();
        sum.update(bytes);
        return (int) sum.getValue();
    }

    /// Appends an entry durably, and returns the size of the journal.
    @SuppressWarnings("EnumOrdinal") // the order of the column families is part of the format
    long append(Entry entry) throws IOException {
        var keys = entry.keys;
        var fields = ByteBuffer.allocate(17 + keys.first.length + keys.last.length);
        fields.putLong(entry.number).put((byte) entry.family.ordinal()).putInt(entry.firstValueSum);
        fields.putInt(keys.first.length).put(keys.first).put(keys.last);
        var framed = ByteBuffer.allocate(FRAME_BYTES + fields.capacity());
        framed.putInt(fields.capacity())
                .putInt(checksum(fields.array()))
                .put(fields.array())
                .flip();
        boolean isNew = !Files.exists(file);
        try (var out =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (framed.hasRemaining()) {
                out.write(framed);
            }
            out.force(false);
            if (isNew) {
                try (var directory = FileChannel.open(file.toAbsolutePath().getParent())) {
                    directory.force(true);
                }
            }
            return out.size();
        }
    }

    /// Returns all entries, except a last one that a crash has torn.
    List<Entry> read() throws IOException {
        var entries = new ArrayList<Entry>();
        var all = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        while (all.remaining() > FRAME_BYTES) {
            int length = all.getInt();
            int sum = all.getInt();
            if (length <= 0 || length > all.remaining()) {
                break;
            }
            var fields = take(all, length);
            if (checksum(fields) != sum) {
                break;
            }
            entries.add(decode(ByteBuffer.wrap(fields)));
        }
        return entries;
    }

    @SuppressWarnings("EnumOrdinal") // the order of the column families is part of the format
    private static Entry decode(ByteBuffer fields) {
        long number = fields.getLong();
        var family = ColumnFamily.values()[fields.get()];
        int sum = fields.getInt();
        var first = take(fields, fields.getInt());
        return new Entry(number, family, new Bounds(first, take(fields, fields.remaining())), sum);
    }

    private static byte[] take(ByteBuffer from, int length) {
        var bytes = new byte[length];
        from.get(bytes);
        return bytes;
    }

    /// Forgets all entries. Their batches must be durable, or their files undone.
    void clear() throws IOException {
        Files.deleteIfExists(file);
    }
}
