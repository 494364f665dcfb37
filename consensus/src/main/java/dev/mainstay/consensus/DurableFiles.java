package dev.mainstay.consensus;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;

/// Changes to files and directories that must survive a power loss.
public final class DurableFiles {

    private static final long SYNC_BYTES = 16 << 20;

    private DurableFiles() {}

    /// Writes a part of a large file that grows at its end, and syncs the file every few megabytes.
    /// The kernel would otherwise write it back in one burst, which delays the syncs of the log.
    public static void writeSteadily(FileChannel file, ByteBuffer part, long offset)
            throws IOException {
        long end = offset;
        while (part.hasRemaining()) {
            end += file.write(part, end);
        }
        if (end / SYNC_BYTES > offset / SYNC_BYTES) {
            file.force(false);
        }
    }

    /// Makes `file` hold `bytes`: after a crash it holds either the old or the new content.
    public static void replace(Path file, byte[] bytes) throws IOException {
        var fresh = file.resolveSibling(file.getFileName() + ".new");
        try (var channel =
                FileChannel.open(
                        fresh,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            var left = ByteBuffer.wrap(bytes);
            while (left.hasRemaining()) {
                channel.write(left);
            }
            channel.force(true);
        }
        Files.move(
                fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(parent(file));
    }

    /// Makes the names in `directory` durable: created, renamed and deleted files stay so.
    public static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /// Deletes `root` with everything in it, if it is there. Not durable by itself.
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (var files = Files.walk(root)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file in no directory");
    }
}
