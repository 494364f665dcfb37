package dev.mainstay.sql.spill;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// The directory of one node's temporary files, and the disk space that they may take. Thread-safe.
public final class TempDirectory implements Supplier<TempFile> {

    /// The system's directory, for code that runs without a node.
    public static final TempDirectory SYSTEM =
            new TempDirectory(Path.of(System.getProperty("java.io.tmpdir")), 0);

    /// The free space is measured whenever the files have grown by so many bytes.
    private static final long MEASURE_BYTES = 8 << 20;

    /// The bytes of all files that are not synced yet.
    final AtomicLong unsynced;

    private final AtomicLong unmeasured = new AtomicLong();
    private final LongAdder files;

    /// The files that are open. The references are weak, so that a file which nobody closes is
    /// still freed.
    final Set<TempFile> open;

    private final Path path;
    private final long reserveBytes;

    private TempDirectory(Path path, long reserveBytes) {
        this(
                path,
                reserveBytes,
                new AtomicLong(),
                new LongAdder(),
                Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>())));
    }

    private TempDirectory(
            Path path,
            long reserveBytes,
            AtomicLong unsynced,
            LongAdder files,
            Set<TempFile> open) {
        this.path = path;
        this.reserveBytes = reserveBytes;
        this.unsynced = unsynced;
        this.files = files;
        this.open = open;
    }

    /// Creates or empties a directory.
    ///
    /// @param reserveBytes the bytes of the disk that temporary files leave to the store and the
    ///   log
    public static TempDirectory open(Path path, long reserveBytes) throws IOException {
        try (var leftovers = Files.newDirectoryStream(Files.createDirectories(path))) {
            for (var leftover : leftovers) {
                Files.deleteIfExists(leftover);
            }
        }
        return new TempDirectory(path, reserveBytes);
    }

    /// Returns a new file that only the disk limits; see [TempFile#ofSession] for the other kind.
    @Override
    public TempFile get() {
        return new TempFile(this, null);
    }

    /// Returns this directory for files that may take half of the reserve, as deletes may.
    public TempDirectory withHalfReserve() {
        return new TempDirectory(path, reserveBytes / 2, unsynced, files, open);
    }

    /// Returns how many bytes of the disk are free beyond the reserve; negative if it is in use.
    public long spareBytes() {
        return existingPath().toFile().getUsableSpace() - reserveBytes;
    }

    public long filesCreated() {
        return files.sum();
    }

    /// An open file, as `pg_ls_tmpdir` lists it.
    ///
    /// @param writtenMillis the time of the last write, since 1970
    public record Listed(String name, long size, long writtenMillis) {}

    public List<Listed> list() {
        return Arrays.stream(open.toArray(new TempFile[0])).map(TempFile::listed).toList();
    }

    private Path existingPath() {
        return Files.isDirectory(path) ? path : SYSTEM.path;
    }

    void checkFreeSpace(int length) throws IOException {
        if (unmeasured.addAndGet(length) >= MEASURE_BYTES) {
            if (spareBytes() < length) {
                throw new IOException("No space left on device");
            }
            unmeasured.set(0);
        }
    }

    RandomAccessFile createUnlinked() throws IOException {
        var name = Files.createTempFile(existingPath(), "mainstay-", ".tmp");
        try {
            files.increment();
            return new RandomAccessFile(name.toFile(), "rw");
        } finally {
            Files.deleteIfExists(name);
        }
    }
}
