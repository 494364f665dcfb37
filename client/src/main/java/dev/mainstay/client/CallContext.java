package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.ClusterConnection;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.RpcMethod;
import java.time.Duration;
import java.util.function.Function;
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

    /// Sends `message`, and returns the future of the converted response.
    <Q, A, R> CallFuture<A, R> ask(RpcMethod<Q, A> method, Q message, Function<A, R> conversion) {
        return ask(method, message, deadline(), conversion);
    }

    <Q, A, R> CallFuture<A, R> ask(
            RpcMethod<Q, A> method, Q message, long deadline, Function<A, R> conversion) {
        return start(method, message, deadline, new Converted<>(conversion));
    }

    /// Starts a change that returns a revision, and that fails with `repeated` when it is made
    /// again. After a lost response that failure means success, at the newest revision.
    <Q, A> CallFuture<A, Long> startOnce(
            RpcMethod<Q, A> method,
            Q message,
            Class<? extends MainstayException> repeated,
            Function<A, Long> conversion) {
        return start(
                method,
                message,
                new Converted<A, Long>(conversion) {
                    @Override
                    public void failed(CallFailure fault) {
                        var failure = Exceptions.of(fault);
                        if (repeated.isInstance(failure) && fault.maybeExecuted()) {
                            deliver(cluster.revisions().newest());
                        } else {
                            reject(failure);
                        }
                    }
                });
    }

    private static class Converted<A, R> extends CallFuture<A, R> {
        private final Function<A, R> conversion;

        Converted(Function<A, R> conversion) {
            this.conversion = conversion;
        }

        @Override
        R convert(A answer, NodeConnection from) {
            return conversion.apply(answer);
        }
    }
}
