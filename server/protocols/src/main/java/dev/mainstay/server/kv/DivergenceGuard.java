package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.regex.Pattern;

/// Refuses client calls while this member's state has diverged, so that clients move to other
/// members. Calls that show or change the cluster's status are still served.
final class DivergenceGuard implements ServerInterceptor {

    private static final Status REFUSAL =
            Status.UNAVAILABLE.withDescription(
                    "this member did not hold what the others hold, and starts anew");

    private static final Pattern FOR_OPERATORS =
            Pattern.compile(
                    "(mainstay.v1.Admin|etcdserverpb.Cluster)/.*"
                            + "|etcdserverpb.Auth/Authenticate"
                            + "|etcdserverpb.Maintenance/(?!Snapshot).*");

    private final Gateway gateway;
    private final OpenStreams streams = new OpenStreams();

    DivergenceGuard(Gateway gateway) {
        this.gateway = gateway;
    }

    /// Ends all open streams if this member has diverged. Call this periodically.
    void endStreamsIfDiverged() {
        if (gateway.isDiverged()) {
            streams.end(REFUSAL, gateway.eventLoop());
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (gateway.isDiverged()
                && !FOR_OPERATORS
                        .matcher(call.getMethodDescriptor().getFullMethodName())
                        .matches()) {
            call.close(REFUSAL, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return streams.start(call, metadata, next);
    }
}
