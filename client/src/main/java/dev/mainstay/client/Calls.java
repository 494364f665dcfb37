package dev.mainstay.client;

import dev.mainstay.client.internal.ClusterConnection;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.RpcMethod;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// How one view of a database makes its calls: the shared cluster, its deadline, its pin. A value.
///
/// @param timeout from the start of a call to its deadline
/// @param pin the only node to ask; null = any
/// @param tokens hears the revision of every answer
record Calls(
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

    /// An id for a caller, who may send it more than once.
    TransactionId newIdForCaller() {
        var id = newId();
        cluster.unsentIds().add(id.low());
        return id;
    }

    /// A call begins under an id that its caller chose: whether it surely was not carried out
    /// before. [#ends] follows.
    boolean isFirstUse(TransactionId id) {
        return isMadeHere(id) && cluster.unsentIds().take(id.low());
    }

    void ends(TransactionId id, boolean isMaybeCarriedOut) {
        if (isMadeHere(id)) {
            cluster.unsentIds().end(id.low(), isMaybeCarriedOut);
        }
    }

    private boolean isMadeHere(TransactionId id) {
        return id.high() == cluster.idStream();
    }

    void saw(long revision) {
        cluster.revisions().saw(revision);
        tokens.accept(revision);
    }

    /// Sends `message`, and completes `pending` with what becomes of it.
    <Q, A, P extends Pending<A, ?>> P start(RpcMethod<Q, A> method, Q message, P pending) {
        return start(method, message, deadline(), pending);
    }

    <Q, A, P extends Pending<A, ?>> P start(
            RpcMethod<Q, A> method, Q message, long deadline, P pending) {
        pending.runs(cluster.start(method, message, deadline, pin, pending));
        return pending;
    }
}
