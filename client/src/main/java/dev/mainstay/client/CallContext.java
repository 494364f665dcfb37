package dev.mainstay.client;

import dev.mainstay.client.internal.ClusterConnection;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.RpcMethod;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What one view of a database needs to make calls: the shared connection, a timeout and an
/// optional pinned node. Immutable.
///
/// @param timeout the time from the start of a call to its deadline
/// @param pin the only node to ask, or null for any
/// @param tokens receives the revision of every response
record CallContext(
        ClusterConnection cluster,
        Duration timeout,
        @Nullable NodeConnection pin,
        LongConsumer tokens) {

    long deadline() {
        return System.nanoTime() + Mainstay.nanos(timeout);
    }

    TransactionId newId() {
        return new TransactionId(
                cluster.idStream(), cluster.nextIdInStream(), cluster.revisions().newest());
    }

    /// Creates an id for the application, which may send it more than once.
    TransactionId newIdForCaller() throws InterruptedException {
        if (!cluster.revisions().isCurrent()) {
            observeRevision(new Admin(this).status().revision());
        }
        var id = newId();
        cluster.unsentIds().add(id.low());
        return id;
    }

    /// Registers a call under an id that the application chose. Returns true if nothing can have
    /// been executed under that id before. The call must finish with [#endCall].
    boolean isFirstUse(TransactionId id) {
        return isMadeHere(id) && cluster.unsentIds().take(id.low());
    }

    void endCall(TransactionId id, boolean isMaybeCarriedOut) {
        if (isMadeHere(id)) {
            cluster.unsentIds().end(id.low(), isMaybeCarriedOut);
        }
    }

    private boolean isMadeHere(TransactionId id) {
        return id.high() == cluster.idStream();
    }

    void observeRevision(long revision) {
        cluster.revisions().observe(revision);
        tokens.accept(revision);
    }

    /// Sends `message`, and completes `pending` with the result.
    <Q, A, P extends CallFuture<A, ?>> P start(RpcMethod<Q, A> method, Q message, P pending) {
        return start(method, message, deadline(), pending);
    }

    <Q, A, P extends CallFuture<A, ?>> P start(
            RpcMethod<Q, A> method, Q message, long deadline, P pending) {
        pending.attach(cluster.start(method, message, deadline, pin, pending));
        return pending;
    }
}
