package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Serves calls that want a member with a leader (metadata `hasleader`): turns them away while this
/// one has none, and ends their streams when it has had none for a while. Watches see to that
/// themselves.
final class LeaderRequired implements ServerInterceptor {

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /// As in etcd: to begin a stream anew costs more than to wait for an election.
    private static final int LOOKS_WITHOUT_LEADER = 3;

    private final Gateway gateway;
    private final OpenStreams streams = new OpenStreams();

    /// Confined to the thread that looks.
    private int looksWithoutLeader;

    LeaderRequired(Gateway gateway) {
        this.gateway = gateway;
    }

    private boolean isLed() {
        return gateway.standing().leader() != null;
    }

    /// To be called once in an election timeout, by one thread.
    void look() {
        looksWithoutLeader = isLed() ? 0 : looksWithoutLeader + 1;
        if (looksWithoutLeader >= LOOKS_WITHOUT_LEADER) {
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
