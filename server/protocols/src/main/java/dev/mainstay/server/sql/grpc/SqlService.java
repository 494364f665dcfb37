package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.pgwire.ClientLogin;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.support.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.ServiceDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The gRPC service `mainstay.v1.Sql`, and its open calls. Thread-safe.
public final class SqlService {

    /// The most calls that may be logging in. Each has a thread, and no connection slot yet.
    private static final int LOGINS_MAX = 1_000;

    private static final Duration TERMINATE_TIMEOUT = Duration.ofSeconds(3);

    /// See `sql.proto`.
    private static final Metadata.Key<String> REPEATED =
            Metadata.Key.of("mainstay-repeated", Metadata.ASCII_STRING_MARSHALLER);

    /// The parts of the node that a call uses.
    record Backend(Sessions sessions, PgPort port, Gateway gateway) {}

    private final Set<CallSession> calls = ConcurrentHashMap.newKeySet();
    private final Semaphore logins = new Semaphore(LOGINS_MAX);

    /// Volatile, like the next field: written by the thread that starts or stops the node.
    private volatile @Nullable Backend backend;

    private volatile boolean isDraining;

    /// Returns the filter that the gRPC port needs for this service.
    public static ServerTransportFilter connectionFilter() {
        return new ConnectionLogins.Filter();
    }

    public ServerServiceDefinition definition() {
        var descriptor =
                ServiceDescriptor.newBuilder(SqlGrpc.SERVICE_NAME)
                        .setSchemaDescriptor(SqlGrpc.getServiceDescriptor().getSchemaDescriptor());
        var methods =
                List.of(
                        RequestParser.unparsed(SqlGrpc.getExecuteMethod()),
                        RequestParser.unparsed(SqlGrpc.getSessionMethod()));
        methods.forEach(descriptor::addMethod);
        var service = ServerServiceDefinition.builder(descriptor.build());
        for (var method : methods) {
            service.addMethod(method, this::start);
        }
        return service.build();
    }

    private ServerCall.Listener<byte[]> start(
            ServerCall<byte[], SqlResponse> call, Metadata headers) {
        var node = backend;
        if (node == null) {
            call.close(SqlReports.status(ClientLogin.startingUp()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        var session = new CallSession(this, node, call);
        session.isRepeated = headers.containsKey(REPEATED);
        call.request(1);
        return session.stream;
    }

    /// Begins to serve. The gRPC port opens before the SQL engine does.
    public void open(Sessions sessions, PgPort port, Gateway gateway) {
        port.shareBudget(() -> calls.stream().anyMatch(call -> call.stream.evictIfStalled()));
        backend = new Backend(sessions, port, gateway);
    }

    /// Registers a call at its first request, or throws. [#endLogin] must follow.
    void beginLogin(CallSession call) {
        if (isDraining) {
            throw new SqlException(
                    SqlState.CANNOT_CONNECT_NOW, "the database system is shutting down");
        }
        var ofConnection = call.stream.logins().running;
        if (ofConnection.tryAcquire()) {
            if (logins.tryAcquire()) {
                calls.add(call);
                return;
            }
            ofConnection.release();
        }
        throw new SqlException(SqlState.TOO_MANY_CONNECTIONS, "too many logins at once");
    }

    void endLogin(CallSession call) {
        call.stream.logins().running.release();
        logins.release();
    }

    void forget(CallSession call) {
        calls.remove(call);
    }

    boolean isDraining() {
        return isDraining;
    }

    /// Applies the timeouts. Called often by the timer; never blocks.
    public void checkCalls() {
        calls.forEach(CallSession::check);
    }

    /// Refuses new calls, and ends each session as soon as it has no transaction.
    public void beginDrain() {
        isDraining = true;
        calls.forEach(CallSession::schedule);
    }

    public void awaitNoCalls(Deadline deadline) {
        var _ = deadline.awaitUninterruptibly(Duration.ofMillis(5), calls::isEmpty);
    }

    /// Terminates all sessions, and waits briefly for them.
    public void close() {
        isDraining = true;
        calls.forEach(call -> call.terminate(StatementErrors.terminated()));
        awaitNoCalls(Deadline.in(TERMINATE_TIMEOUT));
    }
}
