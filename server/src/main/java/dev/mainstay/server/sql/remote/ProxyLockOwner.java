package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.LeaderLocks;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The place of one transaction of another node in this one's table of locks. Opened by the first
/// question that needs it.
final class ProxyLockOwner {

    private final LeaderLocks locks;

    /// Held while something is done with the place, so that nothing is left of it in the end.
    private final ReentrantLock use = new ReentrantLock();

    /// Volatile, like the next: cancelled by others than those who use it.
    private volatile LeaderLocks.@Nullable Owner place;

    private volatile boolean isCancelled;
    private volatile boolean isOver;

    /// Both 0 for a node of an older build. Set before other threads use the place.
    private long term;

    private int session;

    ProxyLockOwner(LeaderLocks locks) {
        this.locks = locks;
    }

    void describe(long believedTerm, int processId) {
        term = believedTerm;
        session = processId;
    }

    private LeaderLocks.Owner open() {
        if (isOver) {
            throw new LostException();
        }
        var present = place;
        if (present == null) {
            present = locks.openForeign(term, session);
            place = present;
            if (isCancelled) {
                present.cancel();
            }
        }
        return present;
    }

    /// False if the request would have to wait, or another thread uses the place.
    boolean takeNow(LockRequest request) {
        if (!use.tryLock()) {
            return false;
        }
        try {
            return open().takeNow(request);
        } finally {
            use.unlock();
        }
    }

    boolean take(LockRequest request, boolean isWaiting, long timeoutNanos) {
        use.lock();
        try {
            return open().take(request, isWaiting, timeoutNanos);
        } finally {
            use.unlock();
        }
    }

    long guard(long id, byte[] descriptor) {
        use.lock();
        try {
            return open().guard(id, descriptor);
        } finally {
            use.unlock();
        }
    }

    void commitUnder(TxnId id) {
        open().commitUnder(id);
    }

    boolean reclaim(Tenure former, Map<Key, Integer> held) {
        return open().reclaim(former, held);
    }

    void reduce(Map<Key, Integer> kept) {
        var present = place;
        if (present != null) {
            present.reduce(kept);
        }
    }

    void detach() {
        var present = place;
        if (present != null) {
            present.detach();
        }
    }

    void handOver(Key key, ProxyLockOwner heir) {
        var present = place;
        if (present != null && !present.isLost()) {
            present.handOver(key, heir.open());
        }
    }

    void cancel() {
        isCancelled = true;
        var present = place;
        if (present != null) {
            present.cancel();
        }
    }

    void resume() {
        isCancelled = false;
        var present = place;
        if (present != null) {
            present.resume();
        }
    }

    void release() {
        isOver = true;
        var present = place;
        if (present != null) {
            present.release();
        }
    }

    /// Waits until no request of this cancelled place runs, and answers its owner, which gets no
    /// further ones.
    LeaderLocks.@Nullable Owner end() {
        isOver = true;
        use.lock();
        try {
            return place;
        } finally {
            use.unlock();
        }
    }
}
