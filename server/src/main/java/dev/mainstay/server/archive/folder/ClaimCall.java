package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One use of an archive's [EpochClaims], on a thread of its own. The archive may have been lost
/// with its site, and a call to a dead mount never returns.
public final class ClaimCall<T> {

    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String url;
    private final FutureTask<T> result;

    /// What the call does.
    public interface Work<T> {
        T run(EpochClaims claims) throws IOException;
    }

    /// Starts the call.
    public ClaimCall(String url, ArchiveAccess access, long cluster, Epochs own, Work<T> work) {
        this.url = url;
        result =
                new FutureTask<>(() -> {
                    // A promotion and a node's start wait for this while clients retry their
                    // logins.
                    ThreadPriority.tryRaise();
                    try (var files = ArchiveFiles.open(url, access)) {
                        return work.run(new EpochClaims(files, cluster, own));
                    }
                });
        Thread.ofPlatform().daemon().name("archive-claims").start(result);
    }

    public boolean isDone() {
        return result.isDone();
    }

    /// Waits for the result for a limited time.
    public T await() throws IOException {
        return await(TIMEOUT);
    }

    public T await(Duration timeout) throws IOException {
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (TimeoutException e) {
            throw new IOException(url + " does not answer", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AssertionError broken) {
                throw broken;
            }
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(url + ": " + e.getCause(), e);
        }
    }
}
