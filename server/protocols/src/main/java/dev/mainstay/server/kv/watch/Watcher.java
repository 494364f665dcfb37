package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.client.proto.WatchCreateRequest.FilterType;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One watch of one stream. Confined to the dispatcher, except that [#gather] is called by the
/// owner of the watch's index, which is the dispatcher or a [CatchUpGroup].
///
/// Invariant: while the watch is not synced, its events before revision [#next] are in the outbox
/// or were sent, and no later one is. A synced watch has all its events up to the dispatched
/// revision.
final class Watcher {

    enum State {
        /// The watch is in the dispatcher's index, and gets events as they are dispatched.
        SYNCED,
        /// The watch is in a catch-up group, or waits for one.
        BEHIND,
        /// The stream's outbox is full, and the watch waits until the client reads.
        PARKED,
        /// Canceled, or its stream is gone.
        GONE
    }

    private final WatchStream stream;
    private final long id;
    private final KeyRange range;
    private final boolean isOneKey;
    private final boolean wantsPuts;
    private final boolean wantsDeletes;
    private final boolean wantsPrevious;
    private final boolean wantsProgress;
    private final boolean wantsFragments;

    State state = State.BEHIND;
    long next;

    /// The lowest revision that a progress notice may report. A watch that starts in the future
    /// must get none before its start.
    long progressFrom;

    /// Whether the watch had events since the last progress interval.
    boolean wasBusy;

    /// This watch's newest part in the outbox. Guarded by the outbox's lock.
    Outbox.@Nullable Part lastPart;

    private List<WatchEvent> gathered = new ArrayList<>(1);

    Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest request) {
        this.stream = stream;
        this.id = id;
        this.range = range;
        isOneKey = request.getRangeEnd().isEmpty();
        wantsPuts = !request.getFiltersList().contains(FilterType.NOPUT);
        wantsDeletes = !request.getFiltersList().contains(FilterType.NODELETE);
        wantsPrevious = request.getPrevKv();
        wantsProgress = request.getProgressNotify();
        wantsFragments = request.getFragment();
    }

    WatchStream stream() {
        return stream;
    }

    long id() {
        return id;
    }

    boolean isOneKey() {
        return isOneKey;
    }

    Key key() {
        return range.from();
    }

    KeyRange range() {
        return range;
    }

    boolean wantsPrevious() {
        return wantsPrevious;
    }

    boolean wantsProgress() {
        return wantsProgress;
    }

    boolean wantsFragments() {
        return wantsFragments;
    }

    /// Collects the event if the watch wants it. Returns true for the first event of a revision.
    boolean gather(WatchEvent event, long revision) {
        if (revision < next || !(event.isPut() ? wantsPuts : wantsDeletes)) {
            return false;
        }
        gathered.add(event);
        return gathered.size() == 1;
    }

    List<WatchEvent> takeGathered() {
        var events = gathered;
        gathered = new ArrayList<>(1);
        return events;
    }
}
