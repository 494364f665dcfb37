package dev.mainstay.consensus;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file that reserves disk space for emergencies. When something else has filled the disk, the
/// member releases the file piece by piece, so that it can still write its vote and its log and can
/// start, although it refuses client writes.
///
/// Whatever fills the disk may also take each released piece. So half of the pieces are released
/// only immediately before a write. Thread-safe.
public final class Ballast {

    /// Enough for a new log segment and the writes of a start.
    static final long PIECE_BYTES = 8 << 20;

    private static final long BYTES_MAX = 8 * PIECE_BYTES;

    private static final byte[] ZEROS = new byte[1 << 20];

    private final Path file;
    private final long bytes;

    /// @param reserveBytes the free space that client writes require; the ballast is at most an
    ///   eighth of it
    public Ballast(Path directory, long reserveBytes) {
        this.file = directory.resolve("ballast");
        this.bytes = Math.min(BYTES_MAX, reserveBytes / 8 / PIECE_BYTES * PIECE_BYTES);
    }

    /// Releases a piece if less than half a piece is free, but keeps the last half of the pieces.
    ///
    /// @return whether a piece was released
    public synchronized boolean releaseSpare(long freeBytes) throws IOException {
        long kept = bytes / PIECE_BYTES / 2 * PIECE_BYTES;
        return Files.exists(file) && Files.size(file) > kept && release(freeBytes);
    }

    /// Like [#releaseSpare], but may release the last piece too. Call it immediately before a
    /// write.
    public synchronized boolean release(long freeBytes) throws IOException {
        if (freeBytes >= PIECE_BYTES / 2 || !Files.exists(file)) {
            return false;
        }
        long left = Files.size(file) - PIECE_BYTES;
        if (left <= 0) {
            Files.delete(file);
            return true;
        }
        try (var ballast = new RandomAccessFile(file.toFile(), "rw")) {
            ballast.setLength(left);
        }
        return true;
    }

    /// Grows the file by one step, if twice the reserve stays free. It writes zeros, because a
    /// sparse file reserves nothing.
    public synchronized void grow(long freeBytes, long reserveBytes) throws IOException {
        long size = Files.exists(file) ? Files.size(file) : 0;
        if (size >= bytes || freeBytes - ZEROS.length < 2 * reserveBytes) {
            return;
        }
        try (var ballast = new RandomAccessFile(file.toFile(), "rw")) {
            ballast.seek(size);
            ballast.write(ZEROS);
        }
    }
}
