package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.ResumingWatch;
import dev.mainstay.client.proto.Event;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds out when one key is deleted, without a thread, and however much history is compacted
/// meanwhile. Thread-safe.
final class KeyDeletion implements ResumingWatch.Sink, AutoCloseable {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Completes on the event loop. It fails if the key can no longer be watched.
    final CompletableFuture<Boolean> happened = new CompletableFuture<>();

    private final CallContext calls;
    private final KeyRange key;
    private final long seenAt;

    // Written by whoever starts a watch: first the caller, then the callback of a read.
    private volatile @Nullable ResumingWatch watch;

    private KeyDeletion(CallContext calls, KeyRange key, long seenAt) {
        this.calls = calls;
        this.key = key;
        this.seenAt = seenAt;
    }

    /// @param seenAt a revision at which the key existed
    static KeyDeletion watch(CallContext calls, Bytes key, long seenAt) {
        var deletion = new KeyDeletion(calls, KeyRange.key(key), seenAt);
        deletion.watchAfter(seenAt);
        return deletion;
    }

    private void watchAfter(long revision) {
        var request = WatchOptions.DEFAULT.withoutPuts().request(key);
        var started = new ResumingWatch(calls.cluster(), request, revision + 1, calls.pin(), this);
        watch = started;
        if (!happened.isDone()) {
            started.start();
        }
    }

    @Override
    public void created(long revision) {}

    @Override
    public void progress(long revision) {}

    @Override
    public void changes(long revision, List<Event> events, boolean isLastOfAnswer) {
        happened.complete(true);
    }

    @Override
    public void compacted(long compactRevision, String reason) {
        readSoon();
    }

    private void readSoon() {
        if (!happened.isDone()) {
            calls.cluster().schedule(this::read, PAUSE_NANOS, this::read);
        }
    }

    private void read() {
        new StoreCalls(calls)
                .getAllAsync(key)
                .whenComplete((found, failure) -> {
                    if (failure instanceof MainstayException e && e.isRetryable()) {
                        readSoon();
                    } else if (failure != null) {
                        happened.completeExceptionally(failure);
                    } else if (found.entry()
                            .filter(e -> e.createRevision() <= seenAt)
                            .isPresent()) {
                        watchAfter(found.revision());
                    } else {
                        happened.complete(true);
                    }
                });
    }

    @Override
    public void failed(CallFailure fault) {
        happened.completeExceptionally(Exceptions.of(fault));
    }

    @Override
    public void close() {
        happened.complete(false);
        Objects.requireNonNull(watch).cancel();
    }
}
