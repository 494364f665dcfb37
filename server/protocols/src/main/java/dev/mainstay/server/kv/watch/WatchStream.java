package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// The dispatcher's state for one client stream. Confined to the dispatcher, except for the outbox
/// and the sender.
final class WatchStream {

    private final Outbox outbox;
    private final WatchSender sender;
    private final boolean needsLeader;
    private final Map<Long, Watcher> watchers = new HashMap<>();

    /// The watches whose events did not fit into the outbox.
    final Set<Watcher> parked = new LinkedHashSet<>();

    /// Whether reading the client's requests is paused, because the outbox is too full.
    boolean isHeld;

    boolean isOver;
    long progressAt;
    private long nextId;

    WatchStream(Outbox outbox, WatchSender sender, boolean needsLeader) {
        this.outbox = outbox;
        this.sender = sender;
        this.needsLeader = needsLeader;
    }

    WatchSender sender() {
        return sender;
    }

    Outbox outbox() {
        return outbox;
    }

    boolean needsLeader() {
        return needsLeader;
    }

    Map<Long, Watcher> watchers() {
        return watchers;
    }

    void put(WatchResponse notice) {
        outbox.put(notice);
    }

    boolean hasWatch(long id) {
        return watchers.containsKey(id);
    }

    /// Returns the next unused watch id of this stream, counting from 0.
    long pickId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    /// Returns whether every watch is synced and may be sent a progress notice for `revision`.
    boolean isCompleteUpTo(long revision) {
        for (var watcher : watchers.values()) {
            if (watcher.state != Watcher.State.SYNCED || revision < watcher.progressFrom) {
                return false;
            }
        }
        return true;
    }
}
