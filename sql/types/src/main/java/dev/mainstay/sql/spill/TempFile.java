package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A temporary file that grows at its end. The file is created by the first write and unlinked once
/// it is open, so that a crash leaves nothing behind. Thread-safe.
///
/// The file is no `FileChannel`, because an interrupt of one reader would close a channel for all.
public final class TempFile implements AutoCloseable {

    /// The JDK copies each transfer through native memory of the same size.
    private static final int TRANSFER_BYTES = 1 << 20;

    /// Once all files together have this many unsynced bytes, a file is synced whenever it has
    /// grown by [#SYNC_BYTES]. The kernel would otherwise write everything back in one burst, which
    /// delays the syncs of the log, and so all commits, by seconds.
    private static final long UNSYNCED_BYTES_MAX = 48 << 20;

    private static final long SYNC_BYTES = 4 << 20;

    private static final AtomicLong NUMBERS = new AtomicLong();

    private final TempDirectory directory;
    private final @Nullable TempFileQuota quota;
    private @Nullable RandomAccessFile file;
    private long size;
    private long unsyncedBytes;
    private long number;
    private long writtenMillis;

    /// The file's pointer; -1 if it is unknown.
    private long pointer;

    private boolean isClosed;

    TempFile(TempDirectory directory, @Nullable TempFileQuota quota) {
        this.directory = directory;
        this.quota = quota;
    }

    /// Returns a file in the directory of this thread's session, which counts against the session's
    /// `temp_file_limit`.
    public static TempFile ofSession() {
        return ofSessionLater().get();
    }

    /// Returns a source of [#ofSession] files, which the session's workers may use too.
    static Supplier<TempFile> ofSessionLater() {
        var quota = TempFileQuota.current();
        return () -> new TempFile(quota == null ? TempDirectory.SYSTEM : quota.directory, quota);
    }

    public synchronized long size() {
        return size;
    }

    synchronized TempDirectory.Listed listed() {
        return new TempDirectory.Listed("pgsql_tmp" + number, size, writtenMillis);
    }

    /// Appends the first `length` bytes of an array. After a failure the file is as it was.
    public synchronized void append(byte[] bytes, int length) {
        if (quota != null) {
            quota.charge(length);
        }
        try {
            directory.checkFreeSpace(length);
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
        writtenMillis = System.currentTimeMillis();
        pointer = size;
    }

    private void syncIfDue(RandomAccessFile open, int appended) throws IOException {
        unsyncedBytes += appended;
        if (directory.unsynced.addAndGet(appended) > UNSYNCED_BYTES_MAX
                && unsyncedBytes >= SYNC_BYTES) {
            open.getFD().sync();
            forgetUnsynced();
        }
    }

    private void forgetUnsynced() {
        directory.unsynced.addAndGet(-unsyncedBytes);
        unsyncedBytes = 0;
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
            file = directory.createUnlinked();
            pointer = 0;
            number = NUMBERS.incrementAndGet();
            directory.open.add(this);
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

    private void refund(long bytes) {
        if (quota != null) {
            quota.refund(bytes);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (quota != null) {
            quota.closed(this, number, size);
        }
        refund(size);
        size = 0;
        forgetUnsynced();
        try {
            if (file != null) {
                directory.open.remove(this);
                file.close();
            }
        } catch (IOException _) {
            // The file has no name, so the system frees it with the process at the latest.
        }
        file = null;
    }
}
