package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A file with one log position: the term (8), the index (8) and their CRC32C (4). The record is
/// overwritten in place, so it needs no free space. Used by one thread at a time.
final class PositionFile implements Closeable {

    private static final int CHECKED_BYTES = 16;

    private final FileChannel channel;
    private final ByteBuffer record = ByteBuffer.allocateDirect(CHECKED_BYTES + Integer.BYTES);

    PositionFile(Path file) throws IOException {
        channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        if (channel.size() == 0) {
            // Zeros take the space now, and count as no position.
            writeRecord();
        }
    }

    /// Returns nothing if the file is new or damaged.
    Optional<LogPosition> read() throws IOException {
        boolean isWhole =
                channel.read(record.clear(), 0) == record.capacity()
                        && record.getInt(CHECKED_BYTES) == checksum();
        return isWhole
                ? Optional.of(new LogPosition(record.getLong(0), new LogIndex(record.getLong(8))))
                : Optional.empty();
    }

    void write(LogPosition at) throws IOException {
        record.clear().putLong(at.term()).putLong(at.index().value());
        record.putInt(checksum());
        writeRecord();
    }

    private void writeRecord() throws IOException {
        record.clear();
        while (record.hasRemaining()) {
            channel.write(record, record.position());
        }
    }

    private int checksum() {
        var crc = new CRC32C();
        crc.update(record.slice(0, CHECKED_BYTES));
        return (int) crc.getValue();
    }

    void sync() throws IOException {
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
