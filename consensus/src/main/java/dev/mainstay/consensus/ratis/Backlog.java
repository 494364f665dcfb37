package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/// Limits the entries that a follower has appended but not yet applied.
///
/// Ratis keeps these entries in memory, and a leader sends faster than a state machine applies, so
/// a member that catches up would run out of memory. A request waits here while the backlog is
/// full. After a while it is refused, and the leader retries. Requests arrive one at a time, and
/// heartbeats bypass this class.
final class Backlog {

    static final long BYTES_MAX = 64 << 20;

    /// The memory overhead of one entry, which matters for many small entries.
    private static final int ENTRY_BYTES = 1000;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private static final Duration AT_MOST = Duration.ofSeconds(2);

    private record Taken(long last, long bytes) {}

    private final LongSupplier applied;
    private final LongSupplier committed;
    private final ArrayDeque<Taken> taken = new ArrayDeque<>();

    /// @param applied the applied index
    /// @param committed the commit index
    Backlog(LongSupplier applied, LongSupplier committed) {
        this.applied = applied;
        this.committed = committed;
    }

    /// Returns a future that completes when `request` is admitted.
    CompletableFuture<Void> admit(AppendEntriesRequestProto request) {
        if (hasRoomFrom(request.getEntries(0).getIndex())) {
            add(request);
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.runAsync(() -> await(request), Threads.virtual("backlog"));
    }

    private void await(AppendEntriesRequestProto request) {
        long first = request.getEntries(0).getIndex();
        try {
            if (!Deadline.in(AT_MOST).await(POLL_INTERVAL, () -> hasRoomFrom(first))) {
                checkNeeded();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        add(request);
    }

    /// Refuses the request if committed entries still wait to be applied. Otherwise it is admitted
    /// over the limit, since the backlog may need this request to become committed.
    private void checkNeeded() {
        long behind = committed.getAsLong() - applied.getAsLong();
        if (behind > 0) {
            throw new IllegalStateException(
                    "its state is %d entries behind, and takes no more".formatted(behind));
        }
    }

    /// @param index the request's first index; admitted entries from there on are being replaced
    private synchronized boolean hasRoomFrom(long index) {
        long done = applied.getAsLong();
        taken.removeIf(t -> t.last <= done || t.last >= index);
        return taken.stream().mapToLong(Taken::bytes).sum() < BYTES_MAX;
    }

    private synchronized void add(AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        long bytes = request.getSerializedSize() + (long) count * ENTRY_BYTES;
        taken.add(new Taken(request.getEntries(count - 1).getIndex(), bytes));
    }
}
