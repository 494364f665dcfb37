package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Enforces `temp_file_limit` on the open temporary files of one session and its workers.
/// Thread-safe.
public final class TempFileQuota {

    /// Hears of each file that is closed, on any thread.
    public interface Listener {
        void closed(long number, long bytes);
    }

    private static final ThreadLocal<@Nullable TempFileQuota> CURRENT = new ThreadLocal<>();

    final TempDirectory directory;
    private final LongSupplier limitKilobytes;
    private final LongAdder files;
    private final LongAdder written;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder bytesRead = new LongAdder();
    private long bytesWritten;
    private Listener listener = (_, _) -> {};
    private final Set<TempFile> open = ConcurrentHashMap.newKeySet();

    /// @param limitKilobytes supplies a negative number for no limit
    /// @param files counts the files that are created, and `bytes` what is written to them
    public TempFileQuota(
            TempDirectory directory,
            LongSupplier limitKilobytes,
            LongAdder files,
            LongAdder bytes) {
        this.directory = directory;
        this.files = files;
        written = bytes;
        this.limitKilobytes = limitKilobytes;
    }

    /// Sets the listener. Called before the first file is created.
    public void onClose(Listener closed) {
        listener = closed;
    }

    /// Sets the quota of the files that this thread creates, and returns the former quota.
    public static @Nullable TempFileQuota setCurrent(@Nullable TempFileQuota quota) {
        var before = CURRENT.get();
        CURRENT.set(quota);
        return before;
    }

    public static @Nullable TempFileQuota current() {
        return CURRENT.get();
    }

    /// Closes the files that a failed statement has left open. The session must have neither a
    /// transaction nor a portal.
    public void closeLeftovers() {
        if (!open.isEmpty()) {
            open.forEach(TempFile::close);
        }
    }

    void opened(TempFile file) {
        open.add(file);
        files.increment();
    }

    void closed(TempFile file, long number, long bytes) {
        if (open.remove(file)) {
            listener.closed(number, bytes);
        }
    }

    synchronized void charge(long bytes) {
        long limit = limitKilobytes.getAsLong();
        if (limit >= 0 && used.get() + bytes > limit << 10) {
            throw new SqlException(
                    SqlState.CONFIGURATION_LIMIT_EXCEEDED,
                    "temporary file size exceeds temp_file_limit (%dkB)".formatted(limit));
        }
        used.addAndGet(bytes);
        written.add(bytes);
        bytesWritten += bytes;
    }

    void refund(long bytes) {
        used.addAndGet(-bytes);
    }

    void countRead(long bytes) {
        bytesRead.add(bytes);
    }

    /// Returns how many bytes the session has read from temporary files.
    public long bytesRead() {
        return bytesRead.sum();
    }

    public synchronized long bytesWritten() {
        return bytesWritten;
    }
}
