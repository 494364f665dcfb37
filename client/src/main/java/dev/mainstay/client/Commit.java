package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.Receiver;
import dev.mainstay.client.internal.RpcMethod;
import dev.mainstay.client.internal.RpcMethods;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.client.proto.StatusResponse;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.TxnResponse;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One write under one transaction id, from the first attempt to the response.
///
/// The id's `since` must be recent at the first attempt, so a client that has had no response for a
/// while reads a revision first. Each step starts when the previous one has completed, so no locks
/// are needed.
abstract class Commit<R> extends CallFuture<CommitResponse, R> {

    /// The largest message that any node accepts: `kv.request_bytes` is at most 10 MiB, plus half a
    /// MiB of overhead. A node with a lower setting rejects the request itself.
    private static final int REQUEST_BYTES_MAX = 10_752 << 10;

    private final CallContext calls;
    private final TxnRequest txn;
    private final boolean isIdChosen;

    /// True if an earlier call may have been executed under this id.
    private final boolean isRepetition;

    private final long deadline;
    private @Nullable TransactionId id;

    /// @param chosen the application's own id, or null to create one
    Commit(CallContext calls, TxnRequest txn, @Nullable TransactionId chosen) {
        this.calls = calls;
        this.txn = txn;
        this.isIdChosen = chosen != null;
        this.isRepetition = chosen != null && !calls.isFirstUse(chosen);
        this.id = chosen;
        this.deadline = calls.deadline();
    }

    abstract R convert(CommitResponse answer, TransactionId id, String node);

    Commit<R> start() {
        if (isIdChosen || calls.cluster().revisions().isCurrent()) {
            send();
        } else {
            // A node reports its status without a leader.
            readRevision(
                    RpcMethods.STATUS,
                    StatusRequest.getDefaultInstance(),
                    StatusResponse::getHeader);
        }
        return this;
    }

    private void send() {
        var current = id == null ? calls.newId() : id;
        id = current;
        var request =
                CommitRequest.newBuilder()
                        .setId(current.wire())
                        .setSince(current.since())
                        .setRepeatedAttempt(isRepetition)
                        .setTxn(txn)
                        .build();
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            fail(
                    new RequestTooLargeException(
                            String.format(
                                    Locale.ROOT,
                                    "a request of %,d bytes: no node takes more than"
                                        + " kv.request_bytes, which is 1.5 MiB by default and 10"
                                        + " MiB at most",
                                    request.getSerializedSize()),
                            null),
                    current);
            return;
        }
        attach(calls.cluster().start(RpcMethods.COMMIT, request, deadline, calls.pin(), this));
    }

    /// Reads the current revision, then sends the write. The request must name no key, because the
    /// user may have the right to read none.
    private <Q, A> void readRevision(
            RpcMethod<Q, A> method, Q request, Function<A, ResponseHeader> header) {
        var receiver =
                new Receiver<A>() {
                    @Override
                    public void answered(A answer, NodeConnection from) {
                        calls.observeRevision(header.apply(answer).getRevision());
                        send();
                    }

                    @Override
                    public void failed(CallFailure fault) {
                        reject(Exceptions.of(fault.ofRead()));
                    }
                };
        attach(calls.cluster().start(method, request, deadline, calls.pin(), receiver));
    }

    private void fail(MainstayException why, TransactionId sentAs) {
        if (isIdChosen) {
            calls.endCall(sentAs, why.isMaybeCommitted());
        }
        reject(why);
    }

    private TransactionId sentAs() {
        var sent = id;
        if (sent == null) {
            throw new AssertionError("an end without a beginning");
        }
        return sent;
    }

    @Override
    R convert(CommitResponse answer, NodeConnection from) {
        var sentAs = sentAs();
        if (isIdChosen) {
            calls.endCall(sentAs, true);
        }
        calls.observeRevision(answer.getTxn().getHeader().getRevision());
        return convert(answer, sentAs, from.address());
    }

    @Override
    public void failed(CallFailure fault) {
        var sentAs = sentAs();
        if (!Exceptions.isExpired(fault)) {
            fail(Exceptions.of(isRepetition ? fault.inDoubt() : fault, sentAs), sentAs);
        } else if (isIdChosen || fault.maybeExecuted()) {
            reject(
                    new OutcomeUnknownException(
                            "outcome of transaction " + sentAs + " forgotten",
                            sentAs,
                            fault.status().asException()));
        } else {
            // Nothing can have been executed, and `since` was too old: start again under a new id.
            // The read is strict because a partitioned node would return the same old revision.
            id = null;
            calls.cluster().revisions().forget();
            readRevision(
                    RpcMethods.READ_ONLY_TXN,
                    TxnRequest.getDefaultInstance(),
                    TxnResponse::getHeader);
        }
    }
}
