package dev.mainstay.server.transport;

import dev.mainstay.server.admin.JoinService;
import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.Tls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the gRPC port's open connections, so that all of them can be closed. Called on their
/// event loop.
final class GrpcConnections extends ServerTransportFilter {

    /// Present on a connection that has authenticated with a join token.
    private static final Attributes.Key<Boolean> HAS_JOIN_TOKEN =
            Attributes.Key.create("dev.mainstay.newcomer");

    private final Set<Attributes> open = ConcurrentHashMap.newKeySet();

    @Override
    public Attributes transportReady(Attributes connection) {
        var chain = Tls.peerChain(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        var known =
                JoinToken.isToken(chain)
                        ? connection.toBuilder().set(HAS_JOIN_TOKEN, true).build()
                        : connection;
        open.add(known);
        // transportTerminated would get other attributes, if a later filter has added to them.
        PortUnification.whenClosed(known, () -> open.remove(known));
        return known;
    }

    /// Intercepts all calls: a client with a join token may call only the join service.
    <Q, A> ServerCall.Listener<Q> admit(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getAttributes().get(HAS_JOIN_TOKEN) == null
                || JoinService.NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        var why = Status.PERMISSION_DENIED.withDescription("a token is for joining only");
        call.close(why, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    int count() {
        return open.size();
    }

    /// Closes all connections below gRPC, so that their calls fail as UNAVAILABLE and clients retry
    /// at another node. gRPC itself would cancel each call, and etcd's clients do not retry a
    /// cancelled call.
    void hangUp() {
        var all = List.copyOf(open);
        all.forEach(PortUnification::hangUp);
        all.forEach(PortUnification::awaitEnd);
    }
}
