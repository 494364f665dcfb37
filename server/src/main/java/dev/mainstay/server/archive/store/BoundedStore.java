package dev.mainstay.server.archive.store;

import dev.mainstay.support.BoundedCall;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Makes each call to an [ObjectStore] a [BoundedCall]. An archive may be lost with its site, and
/// no interrupt ends a call to a dead mount or to a silent S3. But the callers' threads are needed
/// for the promotion, and their node joins them when it stops.
///
/// The caller's thread still produces the content of a file. So a write that is given up is never
/// finished, unless it was already being finished: then the whole file may arrive later.
final class BoundedStore implements ObjectStore {

    private static final int READ_BYTES = 256 << 10;

    /// The last call that has timed out, by archive. While it hangs, further calls fail at once. So
    /// a dead mount keeps only a few threads, and no write of this process overtakes a late one.
    private static final Map<String, BoundedCall<?>> OVERDUE = new ConcurrentHashMap<>();

    private final ObjectStore store;
    private final String timeoutMessage;
    private final Duration timeout;
    private final LongSupplier progress;

    private interface Action {
        void run() throws IOException;
    }

    /// @param archive names the archive in messages, and identifies it
    /// @param progress changes while a long call advances, which then does not time out
    BoundedStore(ObjectStore store, String archive, Duration timeout, LongSupplier progress) {
        this.store = store;
        timeoutMessage = archive + " does not answer";
        this.timeout = timeout;
        this.progress = progress;
    }

    static BoundedStore ofDirectory(Path root, Duration timeout) {
        var directory = new DirectoryStore(root);
        return new BoundedStore(directory, "the directory " + root, timeout, directory::filesSeen);
    }

    @Override
    public Upload upload(String name) throws IOException {
        var upload = call(() -> store.upload(name));
        var file = new OpenFile(upload);
        return new Upload() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                // The caller reuses its array, although the write may still be under way.
                var copy = Arrays.copyOfRange(bytes, offset, offset + length);
                var _ = file.use(returning(() -> upload.write(copy)));
            }

            @Override
            void finish() throws IOException {
                var _ = file.use(returning(upload::finish));
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    @Override
    public InputStream get(String name) throws IOException {
        var download = call(() -> store.get(name));
        var file = new OpenFile(download);
        var bounded =
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        return file.use(download::read);
                    }

                    @Override
                    public int read(byte[] into, int from, int length) throws IOException {
                        // A read that ends after its timeout must not write into the caller's
                        // array.
                        var bytes = file.use(() -> download.readNBytes(length));
                        System.arraycopy(bytes, 0, into, from, bytes.length);
                        return bytes.length == 0 && length > 0 ? -1 : bytes.length;
                    }

                    @Override
                    public void close() throws IOException {
                        file.close();
                    }
                };
        return new BufferedInputStream(bounded, READ_BYTES);
    }

    /// The calls on one stream, which never overlap. Belongs to the stream's thread.
    private final class OpenFile {
        private final Closeable stream;
        private @Nullable BoundedCall<?> abandoned;

        OpenFile(Closeable stream) {
            this.stream = stream;
        }

        <T> T use(Callable<T> work) throws IOException {
            if (abandoned != null) {
                throw new IOException(timeoutMessage);
            }
            var call = start(work);
            try {
                return await(call);
            } catch (IOException e) {
                abandoned = call.result().isCompletedExceptionally() ? null : call;
                throw e;
            }
        }

        /// Closes the stream after its last call, and waits only if the archive answers.
        void close() throws IOException {
            var last = abandoned;
            var call =
                    BoundedCall.start(
                            timeoutMessage,
                            returning(() -> {
                                if (last != null) {
                                    var _ = last.result().handle((_, _) -> last).join();
                                }
                                stream.close();
                            }));
            if (last == null && !isOverdue()) {
                var _ = await(call);
            }
        }
    }

    @Override
    public void putIfAbsent(String name, byte[] content) throws IOException {
        var _ = call(returning(() -> store.putIfAbsent(name, content)));
    }

    @Override
    public Map<String, Long> list(String folder, String after) throws IOException {
        return call(() -> store.list(folder, after));
    }

    @Override
    public List<String> folders() throws IOException {
        return call(store::folders);
    }

    @Override
    public void delete(String name) throws IOException {
        var _ = call(returning(() -> store.delete(name)));
    }

    @Override
    public void deleteEmptyFolder(String folder) throws IOException {
        var _ = call(returning(() -> store.deleteEmptyFolder(folder)));
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        var _ = call(returning(() -> store.deleteUnfinished(folder)));
    }

    @Override
    public String risk(Path data) throws IOException {
        return call(() -> store.risk(data));
    }

    @Override
    public void close() {
        store.close();
    }

    private static Callable<Boolean> returning(Action action) {
        return () -> {
            action.run();
            return true;
        };
    }

    private <T> T call(Callable<T> work) throws IOException {
        return await(start(work));
    }

    private boolean isOverdue() {
        return OVERDUE.computeIfPresent(timeoutMessage, (_, call) -> call.isDone() ? null : call)
                != null;
    }

    private <T> BoundedCall<T> start(Callable<T> work) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        if (isOverdue()) {
            throw new IOException(timeoutMessage);
        }
        return BoundedCall.start(timeoutMessage, work);
    }

    private <T> T await(BoundedCall<T> call) throws IOException {
        while (true) {
            long before = progress.getAsLong();
            try {
                return call.await(timeout);
            } catch (IOException e) {
                if (call.result().isCompletedExceptionally()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (progress.getAsLong() == before && !call.isDone()) {
                    OVERDUE.put(timeoutMessage, call);
                    throw e;
                }
            }
        }
    }
}
