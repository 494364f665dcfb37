package dev.mainstay.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Elects one leader among an application's processes. Get one from [Database#election].
/// Thread-safe.
///
/// Candidates lead in the order in which they began to campaign. The keys follow etcd's recipe, so
/// `etcdctl elect` and etcd's clients can take part and observe.
public final class Election {

    private static final RangeOptions OLDEST =
            RangeOptions.DEFAULT.ascending(RangeOptions.SortBy.CREATE_REVISION).limit(1);

    private final CallContext calls;
    private final StoreCalls store;
    private final String name;
    private final KeyRange candidates;

    Election(CallContext calls, String name) {
        this.calls = calls;
        this.store = new StoreCalls(calls);
        this.name = name;
        this.candidates = KeyRange.prefix(name + "/");
    }

    /// Waits at most `patience` to become the leader. If the wait times out, the candidate
    /// withdraws and the result is empty.
    ///
    /// @param value what observers see while this candidate leads, such as its address
    /// @throws LeaseNotFoundException if the lease ends, or the candidate's key is deleted
    public Optional<Leadership> campaign(String value, Lease lease, Duration patience)
            throws InterruptedException {
        return new LockQueue(calls, name, lease, patience)
                .acquire(Bytes.of(value))
                .map(lock -> new Leadership(store, lock));
    }

    /// The asynchronous form of [#campaign]. Completing or cancelling the stage withdraws the
    /// candidate.
    public CompletionStage<Optional<Leadership>> campaignAsync(
            String value, Lease lease, Duration patience) {
        return ResultFuture.of(
                () -> campaign(value, lease, patience), late -> late.ifPresent(Leadership::close));
    }

    /// Returns the leader's key and value, or empty if there is no candidate.
    public Optional<KeyValue> leader() throws InterruptedException {
        return store.getAll(candidates, OLDEST).entry();
    }

    public CompletionStage<Optional<KeyValue>> leaderAsync() {
        return store.getAllAsync(candidates, OLDEST).thenApply(RangeResult::entry);
    }

    /// Waits until another leader is elected or the leader proclaims a value, and returns the
    /// newest state. Returns empty if neither happens within `patience`.
    ///
    /// @param known the result of an earlier call, or null to wait for any leader
    public Optional<KeyValue> nextLeader(@Nullable KeyValue known, Duration patience)
            throws InterruptedException {
        long deadline = System.nanoTime() + Mainstay.nanos(patience);
        while (true) {
            var found = store.getAll(candidates, OLDEST);
            var changed = found.entry().filter(leader -> !leader.equals(known));
            if (changed.isPresent() || deadline - System.nanoTime() <= 0) {
                return changed;
            }
            var later = WatchOptions.DEFAULT.startingAt(found.revision() + 1);
            try (var watch = CallFuture.await(Watch.start(calls, candidates, later))) {
                watch.next(Duration.ofNanos(deadline - System.nanoTime()));
            } catch (CompactedException e) {
                // The next read shows what the watch has missed.
            }
        }
    }
}
