package dev.mainstay.server.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Refuses requests that are meant for another cluster: this node may have been given an address of
/// that one's, and a client would take what it wrote here for written there. Those that do not say
/// which cluster they mean are served.
final class ClusterIdCheck implements ServerInterceptor {

    private static final Metadata.Key<String> CLUSTER =
            Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private final String own;

    ClusterIdCheck(long clusterId) {
        own = Long.toUnsignedString(clusterId);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var meant = headers.get(CLUSTER);
        if (meant == null || meant.equals(own)) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.FAILED_PRECONDITION.withDescription(
                        "this node belongs to another cluster: %s, not %s".formatted(own, meant)),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
