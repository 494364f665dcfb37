package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads what [ChunkOutput] wrote, and hands out no byte before its chunk is verified.
final class ChunkInput extends InputStream {
    private final ArchiveFiles files;
    private final InputStream in;
    private final String url;
    private final TransferMonitor monitor;
    private final @Nullable ArchiveKey key;
    private final ChunkCipher cipher;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private boolean isLast;

    ChunkInput(
            ArchiveFiles files,
            InputStream in,
            @Nullable ArchiveKey key,
            String name,
            TransferMonitor monitor)
            throws IOException {
        this.in = in;
        this.files = files;
        this.url = files.url(name);
        this.monitor = monitor;
        var header = ByteBuffer.wrap(take(ChunkOutput.HEADER_BYTES));
        int magic = header.getInt();
        long fingerprint = header.getLong();
        var salt = new byte[ChunkCipher.SALT_BYTES];
        if (header.get(salt).getInt() != ChunkOutput.headerChecksum(header.array())) {
            throw new DamagedFileException(url, "the checksum of its header does not match");
        }
        if (magic != ChunkOutput.MAGIC) {
            throw new IOException(url + " was written by a newer version of Mainstay");
        }
        this.key = key == null ? null : key.formWith(fingerprint);
        if (fingerprint != (this.key == null ? 0 : this.key.fingerprint())) {
            throw new ArchiveFiles.WrongKeyException(
                    url
                            + (key == null
                                    ? " is encrypted, and archive.key_file is not set"
                                    : fingerprint == 0
                                            ? " is not encrypted, but archive.key_file is set"
                                            : " is encrypted with another key than that in"
                                                    + " archive.key_file"));
        }
        cipher = new ChunkCipher(this.key, salt, name);
    }

    /// Returns the form of the key with which the file was written.
    @Nullable ArchiveKey key() {
        return key;
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, chunk.remaining());
        chunk.get(bytes, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        while (!chunk.hasRemaining() && !isLast) {
            readChunk();
        }
        return chunk.hasRemaining();
    }

    private void readChunk() throws IOException {
        int word = ByteBuffer.wrap(take(Integer.BYTES)).getInt();
        int length = word & Integer.MAX_VALUE;
        var content =
                length > ChunkOutput.CHUNK_BYTES + ChunkCipher.TAG_BYTES_MAX
                        ? null
                        : cipher.open(take(length), word < 0);
        if (content == null) {
            throw new DamagedFileException(url, "a checksum does not match");
        }
        isLast = word < 0;
        if (isLast && files.call(in::read) >= 0) {
            throw new DamagedFileException(url, "it has bytes after its end");
        }
        chunk = ByteBuffer.wrap(content);
    }

    private byte[] take(int length) throws IOException {
        var bytes = new byte[length];
        if (files.call(() -> in.readNBytes(bytes, 0, length)) < length) {
            throw new DamagedFileException(url, "it is cut off");
        }
        monitor.transferred(length);
        return bytes;
    }

    @Override
    public void close() {
        files.release(in);
    }
}
