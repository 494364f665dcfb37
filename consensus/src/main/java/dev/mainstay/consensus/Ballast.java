package dev.mainstay.consensus;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/// Space that a member keeps from others while its disk has enough, and gives up in pieces when
/// something else has filled the disk: the member's vote, its log and a start then find room,
/// though it takes no writes of clients any more.
///
/// What fills the disk may go on and take each piece that is given up. So half of them are kept
/// until the member is about to write. Any thread.
public final class Ballast {

    /// For a new segment of the log, and what a start writes.
    static final long PIECE_BYTES = 8 << 20;

    private static final long BYTES_MAX = 8 * PIECE_BYTES;

    private static final byte[] ZEROS = new byte[1 << 20];

    private final Path file;
    private final long bytes;

    /// @param reserveBytes what must be free for writes of clients; the ballast is an eighth of it
    ///   at most
    public Ballast(Path directory, long reserveBytes) {
        this.file = directory.resolve("ballast");
        this.bytes = Math.min(BYTES_MAX, reserveBytes / 8 / PIECE_BYTES * PIECE_BYTES);
    }

    /// Gives up a piece if less than half of one is free, but none of the last half of them.
    ///
    /// @return whether there was one to give
    public synchronized boolean giveUpSpare(long freeBytes) throws IOException {
        long kept = bytes / PIECE_BYTES / 2 * PIECE_BYTES;
        return Files.exists(file) && Files.size(file) > kept && giveUp(freeBytes);
    }

    /// The same down to the last piece, for what is written right afterwards.
    public synchronized boolean giveUp(long freeBytes) throws IOException {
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

    /// Takes a little more, up to the full size. Written, as a file with a hole takes no space.
    ///
    /// @param freeBytes beside which it must leave the reserve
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
