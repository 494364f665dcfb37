package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Implements etcd's `hasleader` metadata. Such calls are refused while this member has no leader,
/// and their streams end when it has had none for a while.
final class LeaderRequired implements ServerInterceptor {

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /// As in etcd, wait a few election timeouts, since reopening a stream costs more than waiting
    /// for an election.
    private static final int CHECKS_WITHOUT_LEADER = 3;

    private final Gateway gateway;
    private final OpenStreams streams = new OpenStreams();

    /// Confined to the thread that calls [#checkLeader].
    private int checksWithoutLeader;

    LeaderRequired(Gateway gateway) {
        this.gateway = gateway;
    }

    private boolean isLed() {
        return gateway.status().leader() != null;
    }

    /// Ends the streams if the leader has been missing for too long. One thread calls this once per
    /// election timeout.
    void checkLeader() {
        checksWithoutLeader = isLed() ? 0 : checksWithoutLeader + 1;
        if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER) {
            streams.end(EtcdError.NO_LEADER.status(), gateway.eventLoop());
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        if (!"true".equals(metadata.get(HAS_LEADER))) {
            return next.startCall(call, metadata);
        }
        if (!isLed()) {
            call.close(EtcdError.NO_LEADER.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return streams.start(call, metadata, next);
    }
}
