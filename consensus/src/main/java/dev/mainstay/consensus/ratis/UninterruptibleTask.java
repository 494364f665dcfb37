package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Does on a thread of its own what may take long and cannot be interrupted.
final class UninterruptibleTask {

    private UninterruptibleTask() {}

    static <T> CompletableFuture<T> start(Callable<T> work) {
        var done = new CompletableFuture<T>();
        try {
            Thread.ofPlatform().name("raft-own").daemon().start(() -> run(work, done));
        } catch (OutOfMemoryError e) {
            // There are no more threads. That passes, and must not end whoever asked.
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

    /// Waits for as long as it takes.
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

    /// @param otherwise says what it means that the work failed, or took longer than `millis`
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
