package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.server.gateway.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Builds watch responses as etcd does. Thread-safe.
///
/// The reported term never decreases. This member's own term can drop while its Raft server
/// restarts, and clients would take it for a node restored from an old disk.
final class WatchResponses {

    /// The id in answers that belong to no watch.
    static final long NO_WATCH = -1;

    private final Gateway gateway;
    private final AtomicLong highestTerm = new AtomicLong();

    WatchResponses(Gateway gateway) {
        this.gateway = gateway;
    }

    WatchResponse created(long id, long revision) {
        return response(id, revision).setCreated(true).build();
    }

    WatchResponse refused(String reason, long revision) {
        return response(NO_WATCH, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build();
    }

    WatchResponse canceled(long id, long revision) {
        return response(id, revision).setCanceled(true).build();
    }

    /// Builds the cancellation of a compacted watch. As in etcd, its header has no revision.
    WatchResponse compacted(long id, long floor, String reason) {
        return response(id, 0)
                .setCanceled(true)
                .setCompactRevision(floor)
                .setCancelReason(reason)
                .build();
    }

    WatchResponse progress(long id, long revision) {
        return response(id, revision).build();
    }

    /// Converts a part to one response, or to fragments of about `fragmentBytes` at most if the
    /// watch asked for fragments.
    List<WatchResponse> events(Outbox.Part part, long fragmentBytes) {
        var watcher = part.watcher();
        var whole = response(watcher.id(), part.revision());
        for (var event : part.events()) {
            whole.addEvents(event.wire(watcher.wantsPrevious()));
        }
        var response = whole.build();
        if (!watcher.wantsFragments()
                || response.getEventsCount() < 2
                || response.getSerializedSize() < fragmentBytes) {
            return List.of(response);
        }
        return fragments(response, fragmentBytes);
    }

    private static List<WatchResponse> fragments(WatchResponse whole, long fragmentBytes) {
        var fragments = new ArrayList<WatchResponse>();
        var empty = whole.toBuilder().clearEvents().setFragment(true).build();
        var fragment = empty.toBuilder();
        long bytes = empty.getSerializedSize();
        for (var event : whole.getEventsList()) {
            // 6: the tag and the length before an event.
            long eventBytes = event.getSerializedSize() + 6L;
            if (fragment.getEventsCount() > 0 && bytes + eventBytes >= fragmentBytes) {
                fragments.add(fragment.build());
                fragment = empty.toBuilder();
                bytes = empty.getSerializedSize();
            }
            fragment.addEvents(event);
            bytes += eventBytes;
        }
        fragments.add(fragment.setFragment(false).build());
        return fragments;
    }

    /// Records a term, and returns the highest term seen so far.
    long sawTerm(long term) {
        long highest = highestTerm.get();
        return term <= highest ? highest : highestTerm.accumulateAndGet(term, Math::max);
    }

    private WatchResponse.Builder response(long id, long revision) {
        var status = gateway.status();
        return WatchResponse.newBuilder()
                .setHeader(
                        ResponseHeader.newBuilder()
                                .setClusterId(gateway.clusterId())
                                .setMemberId(status.self().number())
                                .setRevision(revision)
                                .setRaftTerm(sawTerm(status.term())))
                .setWatchId(id);
    }
}
