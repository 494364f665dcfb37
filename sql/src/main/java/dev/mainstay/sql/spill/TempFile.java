package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// A temporary file that grows at its end. The file is created by the first write and unlinked once
/// it is open, so that a crash leaves nothing behind. Thread-safe.
///
/// The file is no `FileChannel`, because an interrupt of one reader would close a channel for all.
public final class TempFile implements AutoCloseable {

    /// The free space is measured whenever this process has written so many bytes.
    private static final long MEASURE_BYTES = 8 << 20;

    /// The JDK copies each transfer through native memory of the same size.
    private static final int TRANSFER_BYTES = 1 << 20;

    /// Once all files together have this many unsynced bytes, a file is synced whenever it has
    /// grown by [#SYNC_BYTES]. The kernel would otherwise write everything back in one burst, which
    /// delays the syncs of the log, and so all commits, by seconds.
    private static final long UNSYNCED_BYTES_MAX = 48 << 20;

    private static final long SYNC_BYTES = 4 << 20;

    private static final AtomicLong UNSYNCED = new AtomicLong();
    private static final LongAdder FILES = new LongAdder();
    private static final AtomicLong UNMEASURED = new AtomicLong();

    /// Volatile, like the next: written by the thread that starts the node.
    private static volatile @Nullable Path directory;

    private static volatile long reserveBytes;

    private final @Nullable TempFileQuota quota;
    private @Nullable RandomAccessFile file;
    private long size;
    private long unsyncedBytes;

    /// The file's pointer; -1 if it is unknown.
    private long pointer;

    private boolean isClosed;

    private TempFile(@Nullable TempFileQuota quota) {
        this.quota = quota;
    }

    /// Returns a file that counts against the `temp_file_limit` of this thread's session.
    public static TempFile ofSession() {
        return new TempFile(TempFileQuota.current());
    }

    /// Returns a file that only the disk limits.
    public static TempFile ofNode() {
        return new TempFile(null);
    }

    /// Creates or empties the directory in which this process makes its files from now on.
    ///
    /// @param reserve the bytes of the disk that temporary files leave to the store and the log
    public static void useDirectory(Path path, long reserve) throws IOException {
        try (var leftovers = Files.newDirectoryStream(Files.createDirectories(path))) {
            for (var leftover : leftovers) {
                Files.deleteIfExists(leftover);
            }
        }
        directory = path;
        reserveBytes = reserve;
    }

    /// Returns how many bytes of the disk are free beyond the reserve; negative if it is in use.
    public static long spareBytes() {
        return directory().toFile().getUsableSpace() - reserveBytes;
    }

    private static Path directory() {
        var chosen = directory;
        return chosen != null && Files.isDirectory(chosen)
                ? chosen
                : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /// Returns how many files this process has created.
    public static long filesCreated() {
        return FILES.sum();
    }

    public synchronized long size() {
        return size;
    }

    /// Appends the first `length` bytes of an array. After a failure the file is as it was.
    public synchronized void append(byte[] bytes, int length) {
        if (quota != null) {
            quota.charge(length);
        }
        try {
            checkFreeSpace(length);
            var open = seek(size);
            for (int done = 0; done < length; done += TRANSFER_BYTES) {
                open.write(bytes, done, Math.min(TRANSFER_BYTES, length - done));
            }
            syncIfDue(open, length);
        } catch (IOException e) {
            refund(length);
            throw new SqlException(
                    SqlState.DISK_FULL, "could not write to temporary file: " + e.getMessage());
        }
        size += length;
        pointer = size;
    }

    private void syncIfDue(RandomAccessFile open, int appended) throws IOException {
        unsyncedBytes += appended;
        if (UNSYNCED.addAndGet(appended) > UNSYNCED_BYTES_MAX && unsyncedBytes >= SYNC_BYTES) {
            open.getFD().sync();
            forgetUnsynced();
        }
    }

    private void forgetUnsynced() {
        UNSYNCED.addAndGet(-unsyncedBytes);
        unsyncedBytes = 0;
    }

    private static void checkFreeSpace(int length) throws IOException {
        if (UNMEASURED.addAndGet(length) >= MEASURE_BYTES) {
            if (spareBytes() < length) {
                throw new IOException("No space left on device");
            }
            UNMEASURED.set(0);
        }
    }

    /// Fills the first `length` bytes of an array from an offset of the file.
    public synchronized void read(long offset, byte[] into, int length) {
        try {
            var open = seek(offset);
            for (int done = 0; done < length; done += TRANSFER_BYTES) {
                open.readFully(into, done, Math.min(TRANSFER_BYTES, length - done));
            }
            pointer = offset + length;
            if (quota != null) {
                quota.countRead(length);
            }
        } catch (IOException e) {
            throw new SqlException(
                    SqlState.IO_ERROR, "could not read from temporary file: " + e.getMessage());
        }
    }

    private RandomAccessFile seek(long offset) throws IOException {
        if (isClosed) {
            throw new IOException("the file is closed");
        }
        if (file == null) {
            file = create();
            pointer = 0;
            if (quota != null) {
                quota.opened(this);
            }
        }
        boolean isThere = pointer == offset;
        pointer = -1;
        if (!isThere) {
            file.seek(offset);
        }
        return file;
    }

    private static RandomAccessFile create() throws IOException {
        var path = Files.createTempFile(directory(), "mainstay-", ".tmp");
        try {
            FILES.increment();
            return new RandomAccessFile(path.toFile(), "rw");
        } finally {
            Files.deleteIfExists(path);
        }
    }

    private void refund(long bytes) {
        if (quota != null) {
            quota.refund(bytes);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        refund(size);
        size = 0;
        forgetUnsynced();
        if (quota != null) {
            quota.closed(this);
        }
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException _) {
            // The file has no name, so the system frees it with the process at the latest.
        }
        file = null;
    }
}
