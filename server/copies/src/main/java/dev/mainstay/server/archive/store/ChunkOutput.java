package dev.mainstay.server.archive.store;

import dev.mainstay.support.BlockOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Writes a file in its stored form, which is frozen: a header, then chunks.
///
/// The header has [#MAGIC] (4 bytes), the key's fingerprint or 0 (8), a salt (16) and a CRC-32C of
/// these (4). A chunk has its length (4), whose sign bit marks the last chunk, and what
/// [ChunkCipher] made of up to [#CHUNK_BYTES] bytes.
final class ChunkOutput extends BlockOutputStream {
    /// "MSA" and the version of the format.
    static final int MAGIC = 0x4D534101;

    static final int HEADER_BYTES = 4 + 8 + ChunkCipher.SALT_BYTES + 4;
    static final int CHUNK_BYTES = 64 << 10;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final OutputStream out;
    private final ChunkCipher cipher;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int size;

    ChunkOutput(OutputStream out, @Nullable ArchiveKey key, String name) throws IOException {
        this.out = out;
        var salt = new byte[ChunkCipher.SALT_BYTES];
        RANDOM.nextBytes(salt);
        cipher = new ChunkCipher(key, salt, name);
        var header = ByteBuffer.allocate(HEADER_BYTES);
        header.putInt(MAGIC).putLong(key == null ? 0 : key.fingerprint()).put(salt);
        out.write(header.putInt(headerChecksum(header.array())).array());
    }

    static int headerChecksum(byte[] header) {
        var sum = new CRC32C();
        sum.update(header, 0, HEADER_BYTES - Integer.BYTES);
        return (int) sum.getValue();
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            if (size == CHUNK_BYTES) {
                writeChunk(false);
            }
            int count = Math.min(length - done, CHUNK_BYTES - size);
            System.arraycopy(bytes, offset + done, chunk, size, count);
            size += count;
            done += count;
        }
    }

    /// Writes the last chunk. Closing does not, so that a writer that fails leaves no whole file.
    void finish() throws IOException {
        writeChunk(true);
    }

    private void writeChunk(boolean isLast) throws IOException {
        var stored = cipher.seal(chunk, size, isLast);
        int length = stored.length | (isLast ? Integer.MIN_VALUE : 0);
        out.write(
                ByteBuffer.allocate(Integer.BYTES + stored.length)
                        .putInt(length)
                        .put(stored)
                        .array());
        size = 0;
    }
}
