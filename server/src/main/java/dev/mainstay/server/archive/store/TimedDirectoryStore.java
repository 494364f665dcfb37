package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// A [DirectoryStore] whose reads time out, as those of S3 do. A standby's archive may be lost with
/// the primary's site. A call to a dead mount then never returns, and no interrupt ends it, but the
/// standby's threads are needed for the promotion. So other threads make the calls.
final class TimedDirectoryStore extends DirectoryStore {

    /// The last call that has timed out, by directory. While it hangs, further calls fail at once,
    /// and so a dead mount keeps only a few threads.
    private static final Map<Path, Future<?>> OVERDUE = new ConcurrentHashMap<>();

    private final Path root;
    private final int timeoutSeconds;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("archive-read").factory());

    /// Counted one by one, so that a pause of this process causes no timeout.
    private final AtomicInteger silentSeconds = new AtomicInteger();

    TimedDirectoryStore(Path root, int timeoutSeconds) {
        super(root);
        this.root = root;
        this.timeoutSeconds = timeoutSeconds;
    }

    @Override
    public InputStream get(String name) throws IOException {
        var file = call(() -> super.get(name));
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return call(file::read);
            }

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                // A read that ends after its timeout must not write into the caller's array.
                var bytes = call(() -> file.readNBytes(length));
                System.arraycopy(bytes, 0, into, from, bytes.length);
                return bytes.length == 0 && length > 0 ? -1 : bytes.length;
            }

            // Does not wait, because closing a file waits for a read that hangs.
            @Override
            public void close() {
                var _ =
                        threads.submit(() -> {
                            file.close();
                            return file;
                        });
            }
        };
    }

    @Override
    public Map<String, Long> list(String folder, String after) throws IOException {
        return call(() -> list(folder, after, () -> silentSeconds.set(0)));
    }

    @Override
    public List<String> folders() throws IOException {
        return call(super::folders);
    }

    private <T> T call(Callable<T> work) throws IOException {
        if (OVERDUE.computeIfPresent(root, (_, call) -> call.isDone() ? null : call) == null) {
            var call = threads.submit(work);
            silentSeconds.set(0);
            while (silentSeconds.get() < timeoutSeconds) {
                try {
                    return call.get(1, TimeUnit.SECONDS);
                } catch (TimeoutException _) {
                    silentSeconds.incrementAndGet();
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("interrupted");
                } catch (ExecutionException e) {
                    throw e.getCause() instanceof IOException failure
                            ? failure
                            : new IOException(root + ": " + e.getCause(), e);
                }
            }
            OVERDUE.put(root, call);
        }
        throw new IOException("the directory " + root + " does not answer");
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
