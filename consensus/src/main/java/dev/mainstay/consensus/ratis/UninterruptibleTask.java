package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs slow, uninterruptible work on its own thread, so that the caller can stop waiting.
final class UninterruptibleTask {

    private UninterruptibleTask() {}

    static <T> CompletableFuture<T> start(Callable<T> work) {
        var done = new CompletableFuture<T>();
        try {
            Thread.ofPlatform().name("raft-own").daemon().start(() -> run(work, done));
        } catch (OutOfMemoryError e) {
            // No thread could be created. That is temporary and must not kill the caller.
            done.completeExceptionally(e);
        }
        return done;
    }

    private static <T> void run(Callable<T> work, CompletableFuture<T> done) {
        try {
            done.complete(work.call());
        } catch (Exception | Error e) {
            done.completeExceptionally(e);
        }
    }

    /// Waits without a time limit.
    static void join(CompletableFuture<?> work) throws IOException {
        try {
            work.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("closed");
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    /// @param otherwise the error message if the work fails or takes longer than `millis`
    static <T> T await(Callable<T> work, long millis, String otherwise) throws IOException {
        try {
            return start(work).get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("closed");
        } catch (ExecutionException e) {
            throw new IOException(otherwise + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(otherwise, e);
        }
    }
}
