package dev.mainstay.server.transport;

import dev.mainstay.server.kv.json.PortUnification;
import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the gRPC port's open connections, so that all of them can be closed. Called on their
/// event loop.
final class GrpcConnections extends ServerTransportFilter {

    private final Set<Attributes> open = ConcurrentHashMap.newKeySet();

    @Override
    public Attributes transportReady(Attributes connection) {
        open.add(connection);
        // transportTerminated would get other attributes, if a later filter has added to them.
        PortUnification.whenClosed(connection, () -> open.remove(connection));
        return connection;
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
