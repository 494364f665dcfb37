package dev.mainstay.server.kv.watch;

import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.feed.FeedCursor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// Watches that lag by about the same distance, and the feed cursor that they share. A storage
/// thread owns the group while it reads a slice; otherwise the dispatcher does.
final class CatchUpGroup {

    /// The events of one revision for one watch.
    record Portion(Watcher watcher, long revision, List<WatchEvent> events) {}

    /// All events for the group's watches in a stretch of the feed that ends at revision `end`.
    record Slice(List<Portion> portions, long end) {}

    private static final long SLICE_BYTES = 512 << 10;
    private static final long BATCH_BYTES_MIN = 1 << 10;

    private final Feed feed;
    private final FeedCursor cursor;
    private final WatchIndex index = new WatchIndex();
    private long end;

    /// How much to read at once. It starts small for many watches, since events that do not fit
    /// into their outboxes are read in vain, and grows while few events match.
    private long batchBytes;

    CatchUpGroup(Feed feed, Collection<Watcher> watchers) {
        this.feed = feed;
        long from = Long.MAX_VALUE;
        for (var watcher : watchers) {
            from = Math.min(from, watcher.next);
            index.add(watcher);
        }
        end = from - 1;
        batchBytes = Math.max(BATCH_BYTES_MIN, SLICE_BYTES / Math.max(1, watchers.size()));
        cursor = feed.open(from);
    }

    Set<Watcher> watchers() {
        return index.all();
    }

    void remove(Watcher watcher) {
        index.remove(watcher);
    }

    /// Returns the revision up to which the group has read.
    long end() {
        return end;
    }

    boolean isInMemory() {
        return cursor.isInMemory();
    }

    /// Reads until a slice's worth has been read or has matched, or the feed has nothing newer.
    Slice read() throws CompactedException {
        var portions = new ArrayList<Portion>();
        long bytesRead = 0;
        long bytesFound = 0;
        while (bytesRead < SLICE_BYTES && bytesFound < SLICE_BYTES) {
            // Read this first, because an empty batch says nothing about later publications.
            long newest = feed.newest();
            int before = portions.size();
            var batch = cursor.next(batchBytes);
            if (batch.isEmpty()) {
                end = Math.max(end, newest);
                break;
            }
            batch.forEach(revised ->
                    index.spread(
                            revised,
                            (watcher, revision, events) ->
                                    portions.add(new Portion(watcher, revision, events))));
            end = batch.getLast().revision();
            long found = bytes(portions, before);
            bytesRead += batchBytes;
            bytesFound += found;
            if (found < batchBytes) {
                batchBytes = Math.min(2 * batchBytes, SLICE_BYTES);
            }
        }
        return new Slice(portions, end);
    }

    private static long bytes(List<Portion> portions, int from) {
        long bytes = 0;
        for (var portion : portions.subList(from, portions.size())) {
            for (var event : portion.events()) {
                bytes += event.bytes();
            }
        }
        return bytes;
    }

    void close() {
        cursor.close();
    }
}
