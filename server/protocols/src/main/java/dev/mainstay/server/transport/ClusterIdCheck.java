package dev.mainstay.server.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Refuses requests that name another cluster's id. This node may have taken over an address of
/// that cluster, and the client would write to the wrong database. Requests without a cluster id
/// are served.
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
