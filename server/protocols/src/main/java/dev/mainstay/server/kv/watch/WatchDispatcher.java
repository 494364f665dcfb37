package dev.mainstay.server.kv.watch;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.watch.Watcher.State;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.feed.FeedCursor;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread that reads new revisions from the feed and hands their events to the matching
/// watches. It owns all watches and streams; other threads reach it through [#post].
///
/// - Every event of a synced watch up to [#dispatched] is in its outbox or was sent.
/// - The inbox is bounded by its producers: one request per stream, one slice per catch-up group,
///   and one [#relieved] call per stream.
final class WatchDispatcher implements Runnable, Feed.Listener {

    static final String NO_LEADER = "etcdserver: no leader";

    private static final long BATCH_BYTES = 256 << 10;
    private static final String STOPPED = "etcdserver: server stopped";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Gateway gateway;
    private final Feed feed;
    private final WatchResponses responses;
    private final WatchRequests requests;
    private final WatchTimers ticks;
    private final Thread thread;
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();
    private final Set<WatchStream> streams = new LinkedHashSet<>();
    private final Set<WatchStream> toWake = new LinkedHashSet<>();
    private final Set<WatchStream> wantingProgress = new LinkedHashSet<>();
    private final WatchIndex synced = new WatchIndex();
    private final CatchUp catchUp;

    /// Null while there are no streams, because an open cursor keeps changes in memory.
    private @Nullable FeedCursor cursor;

    private long dispatched;

    /// Written by the dispatcher. The apply thread reads it to skip needless wake-ups.
    private volatile boolean hasStreams;

    private volatile boolean isClosing;

    /// Set by the dispatcher when it stops, and read by the threads that open streams.
    private volatile boolean isOver;

    WatchDispatcher(Gateway gateway, WatchSettings settings) {
        this.gateway = gateway;
        feed = gateway.feed();
        responses = new WatchResponses(gateway);
        requests = new WatchRequests(this, feed, responses);
        ticks = new WatchTimers(this, gateway, settings);
        catchUp = new CatchUp(gateway, this, settings.catchUpsMax());
        dispatched = feed.newest();
        thread = Threads.platform("watch-dispatcher").unstarted(this::run);
    }

    void start() {
        feed.subscribe(this);
        thread.start();
    }

    void close() {
        isClosing = true;
        LockSupport.unpark(thread);
        Uninterruptibles.joinUninterruptibly(thread);
    }

    /// Ends a new stream if the dispatcher has already stopped.
    void endIfOver(WatchStream stream) {
        if (isOver) {
            stream.sender().end(unavailable(STOPPED));
        }
    }

    WatchResponses responses() {
        return responses;
    }

    @Override
    public void published(long newestRevision) {
        if (hasStreams) {
            LockSupport.unpark(thread);
        }
    }

    void post(Runnable work) {
        inbox.add(work);
        LockSupport.unpark(thread);
    }

    @Override
    public void run() {
        try {
            while (!isClosing) {
                runInbox();
                boolean hasMore = !streams.isEmpty() && pump();
                catchUp.begin();
                answerProgressRequests();
                ticks.run(System.nanoTime(), streams);
                wakeSenders();
                if (!hasMore && inbox.isEmpty()) {
                    LockSupport.parkNanos(this, ticks.nanosLeft(System.nanoTime()));
                }
            }
        } finally {
            stop();
        }
    }

    /// Ends all streams and waits for the catch-up reads, so that the feed can be closed
    /// afterwards.
    private void stop() {
        isOver = true;
        feed.unsubscribe(this);
        closeCursor();
        for (var stream : List.copyOf(streams)) {
            end(stream, unavailable(STOPPED));
        }
        catchUp.stop();
        var deadline = Deadline.in(STOP_TIMEOUT);
        while (catchUp.isReading() && !deadline.hasPassed()) {
            runInbox();
            LockSupport.parkNanos(this, 1_000_000);
        }
    }

    private void runInbox() {
        // Run only the tasks that are queued now, so that requests cannot starve the feed.
        for (int left = inbox.size(); left > 0; left--) {
            var work = inbox.poll();
            if (work != null) {
                work.run();
            }
        }
    }

    private boolean pump() {
        // Read this first, because an empty batch says nothing about later publications.
        long newest = feed.newest();
        List<RevisionChanges> batch;
        try {
            batch = Objects.requireNonNull(cursor).next(BATCH_BYTES);
        } catch (CompactedException e) {
            skipTo(e.floor());
            return true;
        }
        for (var revised : batch) {
            assert revised.revision() > dispatched : revised.revision() + " after " + dispatched;
            if (revised.revision() > dispatched + 1) {
                // A watch may have begun ahead of this node, in a history that is lost now.
                var forks = gateway.forks();
                List.copyOf(synced.all()).forEach(watcher -> cancelIfLost(watcher, forks));
            }
            synced.spread(revised, this::deliver);
            dispatched = revised.revision();
        }
        if (batch.isEmpty()) {
            dispatched = Math.max(dispatched, newest);
        }
        return !batch.isEmpty();
    }

    /// Skips to the floor, and cancels the watches that would miss events. This happens after a
    /// checkpoint install, or when compaction overtakes the dispatcher.
    private void skipTo(long floor) {
        for (var watcher : List.copyOf(synced.all())) {
            if (Math.max(watcher.next, dispatched + 1) < floor) {
                compacted(watcher, floor);
            }
        }
        restartAt(Math.max(floor, dispatched + 1));
    }

    /// Cancels a watch that resumes after a revision of a lost history, and returns whether it did.
    private boolean cancelIfLost(Watcher watcher, Forks forks) {
        var gap = forks.atRevision(watcher.next - 1);
        if (gap == null || watcher.next == gap.endRevision()) {
            return false;
        }
        compacted(watcher, gap.endRevision());
        return true;
    }

    private void closeCursor() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }

    private void restartAt(long revision) {
        closeCursor();
        dispatched = revision - 1;
        cursor = feed.open(revision);
    }

    /// Returns the revision up to which synced watches have all their events.
    long dispatched() {
        return dispatched;
    }

    /// Puts a revision's events into the outbox. If they do not fit, parks the watch and returns
    /// false.
    boolean deliver(Watcher watcher, long revision, List<WatchEvent> events) {
        var stream = watcher.stream();
        toWake.add(stream);
        if (stream.outbox().offer(watcher, revision, events)) {
            watcher.wasBusy = true;
            return true;
        }
        watcher.next = revision;
        watcher.state = State.PARKED;
        synced.remove(watcher);
        stream.parked.add(watcher);
        return false;
    }

    void join(Watcher watcher) {
        watcher.state = State.SYNCED;
        // The watch may be ahead of the dispatcher, and must get no progress notice for an earlier
        // revision.
        watcher.progressFrom = Math.max(watcher.progressFrom, watcher.next - 1);
        synced.add(watcher);
    }

    void compacted(Watcher watcher, long floor) {
        compacted(watcher, floor, "");
    }

    void compacted(Watcher watcher, long floor, String reason) {
        drop(watcher);
        put(watcher.stream(), responses.compacted(watcher.id(), floor, reason));
    }

    /// Ends the watch's stream, because the feed could not be read.
    void broken(Watcher watcher) {
        end(watcher.stream(), unavailable(STOPPED));
    }

    void open(WatchStream stream) {
        if (stream.needsLeader() && gateway.status().leader() == null) {
            end(stream, unavailable(NO_LEADER));
            return;
        }
        if (streams.isEmpty()) {
            restartAt(Math.max(dispatched, feed.newest()) + 1);
        }
        stream.progressAt = ticks.nextProgress(System.nanoTime());
        streams.add(stream);
        hasStreams = true;
        stream.sender().requestOne();
    }

    /// Drops a stream and all its watches.
    void forget(WatchStream stream) {
        stream.isOver = true;
        for (var watcher : List.copyOf(stream.watchers().values())) {
            drop(watcher);
        }
        streams.remove(stream);
        wantingProgress.remove(stream);
        toWake.remove(stream);
        hasStreams = !streams.isEmpty();
        if (!hasStreams) {
            closeCursor();
        }
    }

    void end(WatchStream stream, Status status) {
        forget(stream);
        stream.sender().end(status);
    }

    void handle(WatchStream stream, WatchRequest request) {
        if (stream.isOver) {
            return;
        }
        requests.handle(stream, request);
        stream.isHeld = stream.outbox().isFull();
        if (!stream.isHeld) {
            stream.sender().requestOne();
        }
    }

    /// Notes a progress request, to be answered when all watches of the stream are synced.
    void wantProgress(WatchStream stream) {
        wantingProgress.add(stream);
    }

    /// Registers a new watch, starting at its `next` revision.
    void add(Watcher watcher) {
        if (cancelIfLost(watcher, gateway.forks())) {
            return;
        }
        watcher.stream().watchers().put(watcher.id(), watcher);
        if (watcher.next > dispatched) {
            join(watcher);
        } else {
            catchUp.add(watcher);
        }
    }

    /// Resumes a stream's parked watches and its requests, because its outbox has room again.
    void relieved(WatchStream stream) {
        for (var watcher : stream.parked) {
            catchUp.add(watcher);
        }
        stream.parked.clear();
        if (stream.isHeld && !stream.isOver) {
            stream.isHeld = false;
            stream.sender().requestOne();
        }
    }

    void put(WatchStream stream, WatchResponse notice) {
        stream.put(notice);
        toWake.add(stream);
    }

    private void wakeSenders() {
        for (var stream : toWake) {
            stream.sender().wake();
        }
        toWake.clear();
    }

    /// Removes a watch, whatever its state.
    void drop(Watcher watcher) {
        if (watcher.state == State.SYNCED) {
            synced.remove(watcher);
        }
        watcher.state = State.GONE;
        watcher.stream().parked.remove(watcher);
        watcher.stream().watchers().remove(watcher.id());
    }

    /// Answers the progress requests of streams whose watches are all synced, and drops those of
    /// streams without watches.
    private void answerProgressRequests() {
        for (var each = wantingProgress.iterator(); each.hasNext(); ) {
            var stream = each.next();
            if (!stream.isCompleteUpTo(dispatched)) {
                continue;
            }
            each.remove();
            if (!stream.watchers().isEmpty()) {
                sendProgress(stream, WatchResponses.NO_WATCH);
            }
        }
    }

    /// Queues a progress notice behind all the events that it covers.
    void sendProgress(WatchStream stream, long id) {
        put(stream, responses.progress(id, dispatched));
    }

    static Status unavailable(String reason) {
        return Status.UNAVAILABLE.withDescription(reason);
    }
}
