package dev.mainstay.server.kv.watch;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.watch.Watcher.State;
import dev.mainstay.statemachine.feed.CompactedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/// Brings lagging watches up to the dispatcher's revision, like etcd's unsynced watchers. It reads
/// the feed in slices, for a limited number of [CatchUpGroup]s at a time. Confined to the
/// dispatcher, except for [CatchUpGroup#read].
///
/// The hand-over neither loses nor repeats events, because it happens on the dispatcher between two
/// of its steps: a watch becomes synced when its [Watcher#next] is beyond the dispatched revision.
final class CatchUp {

    private static final int GROUP_WATCHES_MAX = 512;

    /// Watches within this many revisions of each other share a group.
    private static final long GROUP_REVISIONS = 1024;

    /// A group this close to the dispatcher, with its changes in memory, is finished on the
    /// dispatcher itself. Under constant writes a storage thread might never catch up.
    private static final long INLINE_REVISIONS = 4096;

    private final Gateway gateway;
    private final WatchDispatcher dispatcher;
    private final int groupsMax;
    private final ArrayDeque<Watcher> waiting = new ArrayDeque<>();
    private int groups;
    private boolean isStopped;

    CatchUp(Gateway gateway, WatchDispatcher dispatcher, int groupsMax) {
        this.gateway = gateway;
        this.dispatcher = dispatcher;
        this.groupsMax = groupsMax;
    }

    void add(Watcher watcher) {
        watcher.state = State.BEHIND;
        waiting.add(watcher);
    }

    /// Starts no more groups, and ends each running one when it returns from its storage thread.
    void stop() {
        isStopped = true;
    }

    boolean isReading() {
        return groups > 0;
    }

    /// Starts as many groups as may run.
    void begin() {
        while (!isStopped && groups < groupsMax && !waiting.isEmpty()) {
            var watchers = pickNeighbours();
            if (watchers.isEmpty()) {
                continue;
            }
            groups++;
            advance(new CatchUpGroup(gateway.feed(), watchers));
        }
    }

    private List<Watcher> pickNeighbours() {
        long near = waiting.getFirst().next;
        var picked = new ArrayList<Watcher>();
        for (var each = waiting.iterator(); each.hasNext(); ) {
            var watcher = each.next();
            if (watcher.state != State.BEHIND) {
                each.remove();
            } else if (Math.abs(watcher.next - near) <= GROUP_REVISIONS
                    && picked.size() < GROUP_WATCHES_MAX) {
                picked.add(watcher);
                each.remove();
            }
        }
        return picked;
    }

    /// Continues reading, on this thread if little is left, else on a storage thread.
    private void advance(CatchUpGroup group) {
        while (isAlive(group)) {
            if (!group.isInMemory() || dispatcher.dispatched() - group.end() > INLINE_REVISIONS) {
                readElsewhere(group);
                return;
            }
            try {
                spread(group, group.read());
            } catch (CompactedException e) {
                compacted(group, e.floor());
            }
        }
    }

    private void readElsewhere(CatchUpGroup group) {
        try {
            gateway.storageThreads().execute(() -> read(group));
        } catch (RejectedExecutionException _) {
            broken(group);
            advance(group);
        }
    }

    /// Reads one slice on a storage thread, and posts the result to the dispatcher.
    private void read(CatchUpGroup group) {
        Runnable result = () -> broken(group);
        try {
            var slice = group.read();
            result = () -> spread(group, slice);
        } catch (CompactedException e) {
            result = () -> compacted(group, e.floor());
        } finally {
            // Post even after a failure, or the dispatcher would wait for this group for ever.
            var handling = result;
            dispatcher.post(() -> {
                handling.run();
                advance(group);
            });
        }
    }

    private void spread(CatchUpGroup group, CatchUpGroup.Slice slice) {
        for (var portion : slice.portions()) {
            var watcher = portion.watcher();
            // A watch that an earlier portion has parked must not get a later portion.
            if (watcher.state == State.BEHIND
                    && !dispatcher.deliver(watcher, portion.revision(), portion.events())) {
                group.remove(watcher);
            }
        }
        for (var watcher : List.copyOf(group.watchers())) {
            if (watcher.state != State.BEHIND) {
                group.remove(watcher);
                continue;
            }
            watcher.next = Math.max(watcher.next, slice.end() + 1);
            if (watcher.next > dispatcher.dispatched()) {
                group.remove(watcher);
                dispatcher.join(watcher);
            }
        }
    }

    private void compacted(CatchUpGroup group, long floor) {
        for (var watcher : List.copyOf(group.watchers())) {
            group.remove(watcher);
            if (watcher.state != State.BEHIND) {
                continue;
            }
            if (watcher.next < floor) {
                dispatcher.compacted(watcher, floor);
            } else {
                add(watcher);
            }
        }
    }

    private void broken(CatchUpGroup group) {
        for (var watcher : List.copyOf(group.watchers())) {
            group.remove(watcher);
            dispatcher.broken(watcher);
        }
    }

    /// Returns whether the group continues, and closes it if not.
    private boolean isAlive(CatchUpGroup group) {
        if (!isStopped && !group.watchers().isEmpty()) {
            return true;
        }
        group.close();
        groups--;
        return false;
    }
}
