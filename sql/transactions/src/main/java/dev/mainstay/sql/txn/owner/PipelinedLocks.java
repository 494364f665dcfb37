package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The requests that an [OwnedLocks] has sent without waiting for their replies. Belongs to the
/// session's thread.
final class PipelinedLocks {
    private final OwnedLocks locks;
    private final List<LockRequest> pending = new ArrayList<>(0);

    /// The owner through which the pending requests were sent.
    private @Nullable LockOwner sender;

    PipelinedLocks(OwnedLocks locks) {
        this.locks = locks;
    }

    /// See [LockOwner#takePipelined].
    boolean send(LockOwner present, LockRequest request, long timeoutNanos) {
        var owner = sender == null ? present : sender;
        if (!owner.takePipelined(request, timeoutNanos)) {
            return false;
        }
        sender = owner;
        pending.add(request);
        return true;
    }

    /// See [LockOwner#awaitPipelined].
    void await(boolean isWanted, long timeoutNanos) {
        var granter = sender;
        assert (granter == null) == pending.isEmpty() : pending + " sent through " + granter;
        if (granter == null) {
            return;
        }
        var requests = List.copyOf(pending);
        sender = null;
        pending.clear();
        boolean isGranted = false;
        try {
            var _ =
                    LockTimeout.run(
                            timeoutNanos,
                            true,
                            () -> {
                                granter.awaitPipelined(isWanted);
                                return true;
                            });
            if (isWanted) {
                locks.keeper.record(granter, requests);
                isGranted = true;
            }
        } catch (LostException _) {
            if (isWanted) {
                requests.forEach(request -> locks.take(request, LockWait.BLOCK));
                isGranted = true;
            }
        } finally {
            if (!isGranted) {
                granter.awaitPipelined(false);
                var kept = new HashMap<Key, Integer>();
                requests.forEach(request -> kept.put(request.key(), locks.modes(request.key())));
                locks.reduce(kept);
            }
        }
    }

    /// Abandons the requests, because their owner ends.
    void clear() {
        if (sender != null) {
            sender.awaitPipelined(false);
            sender = null;
            pending.clear();
        }
    }
}
