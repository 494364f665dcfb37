package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.LeaseListener;
import dev.mainstay.statemachine.mvcc.ReadView.LeaseState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/// The deadlines of all leases, on the leader's monotonic clock, like etcd's lessor.
///
/// A new leader restarts every lease with its full time to live. So a lease never expires early,
/// and each change of leader delays it by at most one time to live plus the election. Any thread.
final class LeaseClock implements LeaseListener {

    /// How many entries are handled per hold of the lock, for which the apply thread waits.
    private static final int BATCH = 1_000;

    private static final class Deadline {
        final long lease;
        final long ttlSeconds;

        /// When the lease ends; each keep-alive moves it.
        long at;

        /// The sort key in [#queue]. It may be earlier than `at`, so a keepalive need not reorder
        /// the queue.
        long checkAt;

        boolean isExpiring;

        Deadline(long lease, long ttlSeconds, long now) {
            this.lease = lease;
            this.ttlSeconds = ttlSeconds;
            at = now + TimeUnit.SECONDS.toNanos(ttlSeconds);
            checkAt = at;
        }

        /// Returns the whole seconds that remain, rounded down as in etcd.
        long remainingSeconds(long now) {
            return Math.max(0, TimeUnit.NANOSECONDS.toSeconds(at - now));
        }

        /// Compares by difference, because the nanosecond clock may wrap around.
        static int compare(Deadline one, Deadline other) {
            int order = Long.signum(one.checkAt - other.checkAt);
            return order == 0 ? Long.compare(one.lease, other.lease) : order;
        }
    }

    /// The state of one lease.
    sealed interface Reading {

        record Running(long grantedSeconds, long remainingSeconds) implements Reading {}

        /// The lease's expiry is proposed but not yet decided.
        record Expiring() implements Reading {}

        record Missing() implements Reading {}
    }

    private final LongSupplier nanos;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`; empty while this node does not lead.
    private final Map<Long, Deadline> deadlines = new HashMap<>();

    /// Guarded by `lock`: the deadlines that are not expiring, ordered by `checkAt`.
    private final TreeSet<Deadline> queue = new TreeSet<>(Deadline::compare);

    /// Guarded by `lock`: the term in which this node leads, or 0.
    private long term;

    /// Guarded by `lock`: between [#lead] and [#load].
    private boolean isLoading;

    /// Guarded by `lock`: leases that have ended, but may still be in the list being loaded.
    private final Set<Long> endedWhileLoading = new HashSet<>();

    LeaseClock() {
        this(System::nanoTime);
    }

    LeaseClock(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Starts tracking grants and ends, because this node leads in `newTerm`. [#load] must follow.
    void lead(long newTerm) {
        assert newTerm > 0 : "no lease would get a clock in term " + newTerm;
        lock.lock();
        try {
            clear();
            term = newTerm;
            isLoading = true;
        } finally {
            lock.unlock();
        }
    }

    /// Starts the clocks of `leases`, which were read after [#lead] from a state with all commits
    /// of earlier terms. Meanwhile, leases that already have a clock can be renewed.
    void load(long ofTerm, List<LeaseState> leases, long now) {
        for (int from = 0; from < leases.size(); from += BATCH) {
            var portion = leases.subList(from, Math.min(leases.size(), from + BATCH));
            whileLoading(
                    ofTerm,
                    () -> {
                        for (var lease : portion) {
                            if (!endedWhileLoading.contains(lease.id())
                                    && !deadlines.containsKey(lease.id())) {
                                start(lease.id(), lease.ttlSeconds(), now);
                            }
                        }
                    });
        }
        whileLoading(
                ofTerm,
                () -> {
                    endedWhileLoading.clear();
                    isLoading = false;
                });
    }

    private void whileLoading(long ofTerm, Runnable step) {
        lock.lock();
        try {
            if (term == ofTerm && isLoading) {
                step.run();
            }
        } finally {
            lock.unlock();
        }
    }

    private void start(long lease, long ttlSeconds, long now) {
        assert lock.isHeldByCurrentThread() : "the lease " + lease + " starts without the lock";
        var deadline = new Deadline(lease, ttlSeconds, now);
        var before = deadlines.put(lease, deadline);
        if (before != null) {
            queue.remove(before);
        }
        queue.add(deadline);
    }

    private void clear() {
        deadlines.clear();
        queue.clear();
        endedWhileLoading.clear();
    }

    void stop() {
        lock.lock();
        try {
            clear();
            term = 0;
            isLoading = false;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void granted(long lease, long ttlSeconds) {
        lock.lock();
        try {
            if (term != 0) {
                start(lease, ttlSeconds, nanos.getAsLong());
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void ended(long lease) {
        lock.lock();
        try {
            var deadline = deadlines.remove(lease);
            if (deadline != null) {
                queue.remove(deadline);
            }
            assert queue.size() <= deadlines.size()
                    : "the lease " + lease + " may be due after its end";
            if (isLoading) {
                endedWhileLoading.add(lease);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns a lease's state; empty if this node does not lead or has not loaded the lease yet.
    /// With `renews`, a running lease gets its full time again.
    Optional<Reading> read(long lease, boolean renews) {
        long now = nanos.getAsLong();
        lock.lock();
        try {
            var deadline = deadlines.get(lease);
            if (deadline == null) {
                return term == 0 || isLoading
                        ? Optional.empty()
                        : Optional.of(new Reading.Missing());
            }
            if (deadline.isExpiring) {
                return Optional.of(new Reading.Expiring());
            }
            if (renews) {
                deadline.at = now + TimeUnit.SECONDS.toNanos(deadline.ttlSeconds);
            }
            return Optional.of(
                    new Reading.Running(deadline.ttlSeconds, deadline.remainingSeconds(now)));
        } finally {
            lock.unlock();
        }
    }

    record Due(long term, List<Long> leases) {}

    /// Returns the leases that are due, and marks them as expiring. The caller proposes their
    /// expiry.
    Due takeDue(long now, int atMost) {
        var due = new Due(term(), new ArrayList<>());
        boolean mayBeMore = true;
        while (mayBeMore) {
            mayBeMore = takeSome(due, now, atMost);
        }
        return due;
    }

    private long term() {
        lock.lock();
        try {
            return term;
        } finally {
            lock.unlock();
        }
    }

    private boolean takeSome(Due due, long now, int atMost) {
        lock.lock();
        try {
            for (int i = 0; i < BATCH; i++) {
                boolean isOver = term != due.term || due.leases.size() >= atMost || queue.isEmpty();
                if (isOver || queue.first().checkAt - now > 0) {
                    return false;
                }
                var deadline = queue.removeFirst();
                assert !deadline.isExpiring : "the lease " + deadline.lease + " is due twice";
                assert deadline.equals(deadlines.get(deadline.lease))
                        : "the lease " + deadline.lease + " is due by the time of an earlier grant";
                if (deadline.at - now <= 0) {
                    deadline.isExpiring = true;
                    due.leases.add(deadline.lease);
                } else {
                    deadline.checkAt = deadline.at;
                    queue.add(deadline);
                }
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// Sorts leases by deadline; leaves the order unchanged if this node does not lead.
    List<Long> soonestFirst(List<Long> leases) {
        long now = nanos.getAsLong();
        var left = new HashMap<Long, Long>();
        for (int from = 0; from < leases.size(); from += BATCH) {
            var portion = leases.subList(from, Math.min(leases.size(), from + BATCH));
            lock.lock();
            try {
                for (long lease : portion) {
                    var deadline = deadlines.get(lease);
                    left.put(lease, deadline == null ? Long.MAX_VALUE : deadline.at - now);
                }
            } finally {
                lock.unlock();
            }
        }
        var sorted = new ArrayList<>(leases);
        sorted.sort(Comparator.comparing(left::get));
        return sorted;
    }

    /// Makes a lease due again, because the proposal of its expiry is certainly not in the log.
    void expiryRefused(long ofTerm, long lease) {
        lock.lock();
        try {
            var deadline = deadlines.get(lease);
            // The lease may have been granted again meanwhile. That deadline is still queued.
            if (term == ofTerm && deadline != null && deadline.isExpiring) {
                deadline.isExpiring = false;
                // Queue it behind the leases that are already due, whose expiry may be accepted.
                deadline.checkAt = nanos.getAsLong();
                queue.add(deadline);
            }
        } finally {
            lock.unlock();
        }
    }
}
