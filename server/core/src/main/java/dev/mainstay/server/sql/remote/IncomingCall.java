package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.command.TxnId;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One gRPC call of another node, which begins a stream or continues one; see [OutgoingCall].
/// Belongs to the event loop.
final class IncomingCall implements StreamObserver<byte[]> {

    private final ServerCallStreamObserver<byte[]> responses;
    private final Function<IncomingCall, RemoteNode> newStream;
    private final Map<TxnId, RemoteNode> byLease;
    private @Nullable RemoteNode node;
    private long nextRequest;
    private boolean isOver;

    IncomingCall(
            ServerCallStreamObserver<byte[]> responses,
            Function<IncomingCall, RemoteNode> newStream,
            Map<TxnId, RemoteNode> byLease) {
        this.responses = responses;
        this.newStream = newStream;
        this.byLease = byLease;
    }

    @Override
    public void onNext(byte[] message) {
        if (isOver) {
            return;
        }
        if (node == null) {
            var where = Reconnect.decode(message);
            if (where != null) {
                continueStream(where);
                return;
            }
            node = newStream.apply(this);
        }
        node.receive(nextRequest++, message);
    }

    private void continueStream(Reconnect where) {
        var known = byLease.get(where.lease());
        if (known != null && known.reconnect(this, where)) {
            node = known;
            nextRequest = where.firstRequest();
        } else {
            end(Status.NOT_FOUND);
        }
    }

    @Override
    public void onError(Throwable t) {
        isOver = true;
        if (node != null) {
            node.disconnect(this);
        }
    }

    @Override
    public void onCompleted() {
        end(Status.OK);
        if (node != null) {
            node.complete();
        }
    }

    void send(byte[] message) {
        if (!isOver && !responses.isCancelled()) {
            responses.onNext(message);
        }
    }

    void end(Status how) {
        if (isOver || responses.isCancelled()) {
            return;
        }
        isOver = true;
        if (how.isOk()) {
            responses.onCompleted();
        } else {
            responses.onError(how.asRuntimeException());
        }
    }
}
