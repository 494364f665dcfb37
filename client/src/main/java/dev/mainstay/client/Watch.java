package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.ResumingWatch;
import dev.mainstay.client.proto.Event;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A stream of the changes to a key range. It delivers each revision once, whole, in order and
/// without gaps. If the connection breaks, the watch resumes at the next revision, on another node
/// if necessary.
///
/// Read it either with [#next], from any thread, or with [#publisher], and close it when you are
/// done. A slow reader slows the node's sending down: nothing is dropped, and the client buffers
/// little.
public final class Watch implements AutoCloseable {

    private final ResumingWatch stream;
    private final CallContext calls;
    private final ResultFuture<Watch> ready =
            new ResultFuture<>() {
                @Override
                void discard(Watch late) {
                    late.close();
                }
            };

    /// Guards all fields below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Item> items = new ArrayDeque<>();
    private long token;
    private @Nullable MainstayException end;
    private boolean isClosed;
    private boolean isPublished;

    /// @param batch null for a progress notification
    /// @param isLastOfAnswer true if taking this item lets the node send another response
    private record Item(long revision, @Nullable WatchBatch batch, boolean isLastOfAnswer) {}

    private Watch(CallContext calls, KeyRange range, WatchOptions options) {
        this.calls = calls;
        stream =
                new ResumingWatch(
                        calls.cluster(),
                        options.request(range),
                        options.startRevision(),
                        calls.pin(),
                        new Buffer());
    }

    /// Starts a watch. The future completes once a node has created it.
    static CompletableFuture<Watch> start(CallContext calls, KeyRange range, WatchOptions options) {
        var watch = new Watch(calls, range, options);
        watch.stream.start();
        calls.cluster().schedule(watch::giveUp, Mainstay.nanos(calls.timeout()), watch::giveUp);
        return watch.ready;
    }

    private void giveUp() {
        if (ready.reject(new UnavailableException("no node watches in time", false, null))) {
            stream.cancel();
        }
    }

    /// Queues what the stream delivers. Runs on the event loop.
    private final class Buffer implements ResumingWatch.Sink {

        @Override
        public void created(long revision) {
            lock.lock();
            try {
                token = revision;
            } finally {
                lock.unlock();
            }
            ready.deliver(Watch.this);
        }

        @Override
        public void changes(long revision, List<Event> events, boolean isLastOfAnswer) {
            var batch = new WatchBatch(revision, events.stream().map(WatchEvent::of).toList());
            add(new Item(revision, batch, isLastOfAnswer));
        }

        @Override
        public void progress(long revision) {
            lock.lock();
            try {
                if (items.isEmpty()) {
                    moveTo(revision);
                    return;
                }
            } finally {
                lock.unlock();
            }
            add(new Item(revision, null, false));
        }

        private void add(Item item) {
            lock.lock();
            try {
                var last = items.peekLast();
                if (item.batch() == null && last != null && last.batch() == null) {
                    items.removeLast();
                }
                items.addLast(item);
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void compacted(long compactRevision, String reason) {
            var text = reason.isEmpty() ? "compacted up to " + compactRevision : reason;
            end(new CompactedException(text, compactRevision, null));
        }

        @Override
        public void failed(CallFailure fault) {
            end(Exceptions.of(fault));
        }

        private void end(MainstayException why) {
            lock.lock();
            try {
                end = why;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
            ready.reject(why);
        }
    }

    private void moveTo(long revision) {
        if (revision > token) {
            token = revision;
            calls.observeRevision(revision);
        }
    }

    /// Returns the changes of the next revision, or empty if none arrive within `timeout`. After an
    /// exception, every later call throws it again.
    ///
    /// @throws CompactedException if the next revision has been compacted, because the watch
    ///   started too early or fell behind
    /// @throws MainstayException if a node has refused the watch permanently
    /// @throws IllegalStateException if the watch is closed
    public Optional<WatchBatch> next(Duration timeout) throws InterruptedException {
        var item = take(Mainstay.nanos(timeout), () -> true);
        if (item == null) {
            return Optional.empty();
        }
        drained(item);
        return Optional.ofNullable(item.batch());
    }

    /// Waits until changes are available and `isWanted` is true; [#wake] makes it test `isWanted`
    /// again. Throws like [#next], even while nothing is wanted.
    WatchBatch nextWhen(BooleanSupplier isWanted) throws InterruptedException {
        while (true) {
            var item = take(Long.MAX_VALUE, isWanted);
            var batch = item == null ? null : item.batch();
            if (item != null && batch != null) {
                drained(item);
                return batch;
            }
        }
    }

    /// Must be called without our lock, because the stream takes our lock while it holds its own.
    private void drained(Item item) {
        if (item.isLastOfAnswer()) {
            stream.drained();
        }
    }

    void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Item take(long nanos, BooleanSupplier isWanted) throws InterruptedException {
        long remaining = nanos;
        lock.lockInterruptibly();
        try {
            while (true) {
                if (isClosed) {
                    throw new IllegalStateException("the watch is closed");
                }
                var item = poll(isWanted.getAsBoolean());
                if (item != null) {
                    return item;
                }
                if (end != null && items.isEmpty()) {
                    var unused = end.fillInStackTrace();
                    throw end;
                }
                if (remaining <= 0) {
                    return null;
                }
                remaining = changed.awaitNanos(remaining);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns the next changes if they are wanted. Progress notifications are consumed in any
    /// case.
    private @Nullable Item poll(boolean areWanted) {
        while (!items.isEmpty() && (areWanted || items.getFirst().batch() == null)) {
            var item = items.removeFirst();
            moveTo(item.revision());
            if (item.batch() != null) {
                return item;
            }
        }
        return null;
    }

    /// Returns the revision up to which all changes have been taken from this watch. Use it as a
    /// session token, or start another watch after it. It also advances with the node's progress
    /// notifications, while the range does not change.
    ///
    /// For a watch that starts at a future revision, this is the revision before the start, so a
    /// session read with this token waits.
    public long token() {
        lock.lock();
        try {
            return token;
        } finally {
            lock.unlock();
        }
    }

    /// Asks the node for a progress notification, which advances [#token]. Does nothing once the
    /// watch has ended.
    public void requestProgress() {
        stream.requestProgress();
    }

    /// Returns the changes as a publisher, to use instead of [#next]. It accepts one subscriber,
    /// and calls it on its own thread (virtual from Java 21 on). Closing the watch signals
    /// `onComplete`, even without outstanding demand.
    public Flow.Publisher<WatchBatch> publisher() {
        return subscriber -> {
            boolean isFirst;
            lock.lock();
            try {
                isFirst = !isPublished;
                isPublished = true;
            } finally {
                lock.unlock();
            }
            new WatchPump(this, subscriber).start(isFirst);
        };
    }

    /// Ends the watch, and wakes any thread that waits in [#next].
    @Override
    public void close() {
        stream.cancel();
        lock.lock();
        try {
            isClosed = true;
            items.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
