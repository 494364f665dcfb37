package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.Receiver;
import dev.mainstay.client.internal.RpcMethods;
import dev.mainstay.client.internal.Threads;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// A lease: the keys attached to it are deleted when it ends. The client renews it in the
/// background, every third of its time to live, until it is closed or lost. Renewals and callbacks
/// survive leader changes.
///
/// The client measures the time to live on its monotonic clock, from just *before* it sent the last
/// acknowledged renewal. The cluster starts counting later, so the keys still exist as long as
/// [#remaining] is positive.
public final class Lease implements AutoCloseable {

    private static final long RETRY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long ATTEMPT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final CallContext calls;
    private final long id;
    private final Duration ttl;

    /// Guards all fields below.
    private final Object lock = new Object();

    private final List<Runnable> listeners = new ArrayList<>();
    private final Set<Runnable> dependents = new LinkedHashSet<>();
    private long expiry;
    private boolean isBegun;
    private boolean isLost;
    private boolean isRevoked;
    private boolean isRenewing = true;

    /// @param sentAt the [System#nanoTime] at which the grant was sent
    Lease(CallContext calls, long id, Duration ttl, long sentAt) {
        this.calls = calls;
        this.id = id;
        this.ttl = ttl;
        expiry = sentAt + ttl.toNanos();
    }

    /// Starts the background renewal, then runs `begun`. If a slow grant has used up half of the
    /// time to live, the lease is renewed first, and `begun` runs when that ends, at `deadline` at
    /// the latest.
    void startRenewing(long deadline, Runnable begun) {
        if (remaining().compareTo(ttl.dividedBy(2)) > 0) {
            renewIn(ttl.toNanos() / 3);
            begin(begun);
        } else {
            renewUntil(deadline, () -> begin(begun));
        }
    }

    private void begin(Runnable begun) {
        synchronized (lock) {
            isBegun = true;
            if (!isLost) {
                calls.cluster().leases().put(id, this::lose);
            }
        }
        checkIn(remaining().toNanos());
        begun.run();
    }

    /// Returns the lease's id, for [PutOptions#withLease].
    public long id() {
        return id;
    }

    /// Returns the time to live that the cluster granted, in whole seconds.
    public Duration ttl() {
        return ttl;
    }

    /// Returns how long the lease is sure to last if no further renewal succeeds. Zero means that
    /// it may have expired.
    public Duration remaining() {
        synchronized (lock) {
            long left = isLost ? 0 : expiry - System.nanoTime();
            return Duration.ofNanos(Math.max(0, left));
        }
    }

    /// Returns true if the lease has expired, was revoked or could not be renewed in time, or if
    /// its [Database] is closed. A lost lease stays lost.
    public boolean isLost() {
        boolean isOver;
        synchronized (lock) {
            if (isLost || isRevoked) {
                return true;
            }
            isOver = expiry - System.nanoTime() <= 0;
        }
        if (isOver) {
            // The expiry timer has not fired yet; the process may have been paused.
            lose();
        }
        return isOver;
    }

    /// Runs `dependent`, which must not block, when the lease is lost or closed.
    ///
    /// @return removes `dependent`
    Runnable whenEnded(Runnable dependent) {
        synchronized (lock) {
            if (!isLost) {
                dependents.add(dependent);
                return () -> {
                    synchronized (lock) {
                        dependents.remove(dependent);
                    }
                };
            }
        }
        dependent.run();
        return () -> {};
    }

    /// Asks whether the lease still exists, after one of its keys has vanished.
    void verify() {
        new Leases(calls)
                .timeToLiveAsync(id, false)
                .whenComplete((times, failure) -> {
                    if (failure instanceof LeaseNotFoundException) {
                        lose();
                    }
                });
    }

    /// Runs `listener` once when the lease is lost, on its own thread (virtual from Java 21 on).
    /// The lease is lost when [#remaining] reaches zero, even if no node is reachable, when a node
    /// reports it gone, or when its [Database] is closed. The listener runs at once if the lease is
    /// already lost, and never after [#close] or [#revoke].
    public void onLost(Runnable listener) {
        boolean isLate;
        synchronized (lock) {
            if (isRevoked) {
                return;
            }
            isLate = isLost;
            if (!isLate) {
                listeners.add(listener);
            }
        }
        if (isLate) {
            Threads.start("mainstay-lease", listener);
        }
    }

    /// Stops renewing, so that the lease expires on its own.
    public void stopRenewing() {
        synchronized (lock) {
            isRenewing = false;
        }
    }

    /// Ends the lease now, and deletes its keys.
    public void revoke() throws InterruptedException {
        var unused = CallFuture.await(revokeAsync());
    }

    /// The asynchronous form of [#revoke]. The stage yields the revision that deleted the keys, or
    /// the newest revision if the lease had no keys.
    public CompletionStage<Long> revokeAsync() {
        synchronized (lock) {
            isRenewing = false;
            isRevoked = true;
            listeners.clear();
            expiry = System.nanoTime();
        }
        return Leases.revoke(calls, id);
    }

    /// Revokes the lease. If that does not succeed before the deadline, the lease expires on its
    /// own.
    @Override
    public void close() {
        try {
            // Waits on a copy, so that an interrupt ends the wait but does not cancel the revoke.
            var unused = CallFuture.await(revokeAsync().toCompletableFuture().copy());
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
        } catch (MainstayException ignored) {
            // The lease is gone, or will expire because nothing renews it any more.
        }
    }

    private void renewIn(long nanos) {
        calls.cluster().schedule(this::renew, nanos, () -> {});
    }

    private void renew() {
        long now = System.nanoTime();
        long left;
        synchronized (lock) {
            if (isLost || !isRenewing) {
                return;
            }
            left = expiry - now;
        }
        if (left > 0) {
            long patience = Math.min(left, Math.max(ttl.toNanos() / 3, ATTEMPT_NANOS_MIN));
            renewUntil(now + patience, () -> {});
        }
    }

    private void renewUntil(long deadline, Runnable ended) {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        var unused =
                calls.cluster()
                        .start(
                                RpcMethods.KEEP_ALIVE,
                                request,
                                deadline,
                                calls.pin(),
                                new Renewal(System.nanoTime(), ended));
    }

    /// Handles the result of one renewal, on the event loop.
    private final class Renewal implements Receiver<LeaseKeepAliveResponse> {

        private final long sentAt;
        private final Runnable ended;

        Renewal(long sentAt, Runnable ended) {
            this.sentAt = sentAt;
            this.ended = ended;
        }

        @Override
        public void answered(LeaseKeepAliveResponse answer, NodeConnection from) {
            if (answer.getTTL() > 0) {
                long granted = TimeUnit.SECONDS.toNanos(answer.getTTL());
                synchronized (lock) {
                    // The application may have seen that the lease had run out.
                    boolean isTooLate = isBegun && expiry - System.nanoTime() <= 0;
                    if (isRenewing && !isTooLate && sentAt + granted - expiry > 0) {
                        expiry = sentAt + granted;
                    }
                }
                renewIn(granted / 3);
            } else {
                lose();
            }
            ended.run();
        }

        @Override
        public void failed(CallFailure fault) {
            renewIn(Math.min(ttl.toNanos() / 10, RETRY_NANOS_MAX));
            ended.run();
        }
    }

    private void checkIn(long nanos) {
        calls.cluster().schedule(this::check, nanos, this::lose);
    }

    private void check() {
        long left;
        synchronized (lock) {
            if (isLost) {
                return;
            }
            left = expiry - System.nanoTime();
        }
        if (left <= 0) {
            lose();
        } else {
            checkIn(left);
        }
    }

    private void lose() {
        List<Runnable> toRun;
        List<Runnable> ended;
        synchronized (lock) {
            isLost = true;
            calls.cluster().leases().remove(id);
            ended = List.copyOf(dependents);
            dependents.clear();
            toRun = List.copyOf(listeners);
            listeners.clear();
        }
        ended.forEach(Runnable::run);
        toRun.forEach(run -> Threads.start("mainstay-lease", run));
    }
}
