package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks a remote leader for the row locks that a statement is about to take, so that taking them
/// costs no round trip. A wrong prediction costs only time. Belongs to the session's thread.
public final class LockPrefetch {
    private final Transaction transaction;
    private final ReplicatedStore store;

    /// What the next request for a sequence value carries along; null outside [#drawWith].
    private @Nullable Prediction prediction;

    /// The reply to that request, until [#prove] has used it.
    private LockBatch.@Nullable Reply reply;

    /// Whether [#drawWith] is running.
    private boolean isDrawing;

    /// The values that the statement's prediction has drawn, and the statement has yet to use.
    private final List<Drawn> drawn = new ArrayList<>(0);

    private record Drawn(Object sequence, long value) {}

    /// The locks that a statement on one row will take.
    ///
    /// @param drawnKey a further key to lock, which a sequence value will complete
    public record Prediction(List<LockRequest> requests, LockBatch.@Nullable DrawnKey drawnKey) {
        public static final Prediction NONE = new Prediction(List.of(), null);
    }

    LockPrefetch(Transaction transaction, ReplicatedStore store) {
        this.transaction = transaction;
        this.store = store;
    }

    /// Whether another node grants the locks, and takes batches.
    public boolean isUseful() {
        return store.term() == 0 && store.allows(Feature.COMBINED_LOCK_REQUESTS);
    }

    /// Adds the lock of a key to a list, unless the transaction can take it without a request.
    public void add(byte[] key, RowLockMode strength, List<LockRequest> requests) {
        var request = new LockRequest(Key.wrap(key), strength.mode());
        if (!transaction.locks.holds(request) && !transaction.isOwn(key)) {
            requests.add(request);
        }
    }

    /// Prefetches locks in one round trip, and returns how many of them the leader has tried.
    ///
    /// @param skipUntil see [LockBatch]
    public int fetch(List<LockRequest> requests, int skipUntil) {
        return send(new LockBatch(requests, skipUntil, LockBatch.Proof.NONE, null)).taken().size();
    }

    private LockBatch.Reply send(LockBatch batch) {
        transaction.checkCancelled();
        transaction.keyLocks().awaitPipelined();
        return transaction.locks.prefetch(batch);
    }

    /// Runs code that draws one sequence value. The statement gets the same value from
    /// [#nextValue], even if it is compiled again.
    ///
    /// @param predicted if not null, the request for the value does the work of [#prove], which the
    ///   caller must still call
    public void drawWith(@Nullable Prediction predicted, Runnable drawing) {
        prediction = predicted;
        isDrawing = true;
        try {
            drawing.run();
        } finally {
            prediction = null;
            isDrawing = false;
        }
    }

    /// Returns the first unused value of a sequence from [#drawWith], or else a new one.
    ///
    /// @param sequence identifies the sequence by `equals`
    public long nextValue(Object sequence, LongSupplier drawing) {
        for (int i = 0; i < drawn.size() && !isDrawing; i++) {
            if (drawn.get(i).sequence.equals(sequence)) {
                return drawn.remove(i).value;
            }
        }
        long value = drawing.getAsLong();
        if (isDrawing) {
            drawn.add(new Drawn(sequence, value));
        }
        return value;
    }

    /// Drops the unused values of [#drawWith]. A later statement must get later values.
    public void forgetDrawn() {
        drawn.clear();
    }

    /// Sends a request for a sequence value together with the locks of [#drawWith]. Returns the
    /// answer, or null if the caller must send the request itself.
    public byte @Nullable [] draw(Supplier<byte[]> request) {
        var predicted = prediction;
        if (predicted == null) {
            return null;
        }
        prediction = null;
        var draw = new LockBatch.Draw(request.get(), predicted.drawnKey);
        reply = send(new LockBatch(predicted.requests, 0, proof(), draw));
        return reply.drawn();
    }

    /// Begins a statement whose proof is postponed.
    public void beginProof() {
        reply = null;
    }

    /// Prefetches a statement's locks, and in the same round trip gets it a snapshot that is as
    /// fresh as its transaction's recency demands. For READ COMMITTED.
    public void prove(Prediction predicted) {
        var received = reply;
        if (received == null && !isFreeOfCharge(predicted)) {
            received = send(new LockBatch(predicted.requests, 0, proof(), null));
        }
        if (received == null || !received.isProven()) {
            store.open(transaction.recency()).close();
        }
        transaction.tables().replaceView();
    }

    /// Brings this node up to date after a table lock, which may have come from its cache. For a
    /// statement that keeps an earlier snapshot, and so has no proof of its own.
    void proveCatalog() {
        if (isUseful() && transaction.recency().isLinearizable()) {
            store.open(transaction.recency()).close();
        }
    }

    /// Under a lease the proof needs no message, and an ordinary request for a lock waits its turn
    /// sooner. But a writer without any request would have to announce its commit.
    private boolean isFreeOfCharge(Prediction predicted) {
        return proof() == LockBatch.Proof.LEASED
                && store.holdsReadLease()
                && (predicted.requests.size() == 1
                        ? !LockBatch.isProbe(predicted.requests.getFirst())
                        : predicted.requests.isEmpty() && transaction.hasId());
    }

    private LockBatch.Proof proof() {
        return transaction.recency().mode() == Recency.Mode.LEASED
                ? LockBatch.Proof.LEASED
                : LockBatch.Proof.STRICT;
    }
}
