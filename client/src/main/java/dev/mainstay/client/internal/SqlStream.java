package dev.mainstay.client.internal;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// One call of `Sql.Session` as a blocking stream. The application's thread sends and receives, and
/// the event loop calls the listener's methods. The node sends only what the application takes.
public final class SqlStream extends ClientCall.Listener<SqlResponse> {

    private static final int RESPONSES_AHEAD = 8;
    private static final long CLOSE_MILLIS = 250;

    /// See `sql.proto`.
    private static final Metadata.Key<String> REPEATED =
            Metadata.Key.of("mainstay-repeated", Metadata.ASCII_STRING_MARSHALLER);

    private final Router router;
    private final NodeConnection node;
    private final ClientCall<SqlRequest, SqlResponse> call;

    /// The responses, followed by an empty element at the end of the call.
    private final BlockingQueue<Optional<SqlResponse>> received = new LinkedBlockingQueue<>();

    private final CompletableFuture<Status> end = new CompletableFuture<>();

    // Guarded by `this`, as is sending.
    private boolean isClosed;

    private SqlStream(Router router, NodeConnection node) {
        this.router = router;
        this.node = node;
        call = node.streams().newCall(SqlGrpc.getSessionMethod(), CallOptions.DEFAULT);
    }

    /// @param isPinned whether to stay with the node even if it falls silent
    /// @param isRepeated whether an earlier call may have run the same statements
    public static SqlStream open(
            Router router, NodeConnection node, boolean isPinned, boolean isRepeated) {
        var stream = new SqlStream(router, node);
        var headers = router.headers();
        if (isRepeated) {
            headers.put(REPEATED, "true");
        }
        stream.call.start(stream, headers);
        stream.call.request(RESPONSES_AHEAD);
        if (!isPinned) {
            var stopProbing = node.whenSilent(stream::leave);
            var unused = stream.end.thenRun(stopProbing);
        }
        return stream;
    }

    private void leave() {
        if (router.hasAlternativeTo(node)) {
            cancel("the node does not answer");
        }
    }

    @Override
    public void onMessage(SqlResponse response) {
        node.succeeded();
        received.add(Optional.of(response));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end.complete(status);
        received.add(Optional.empty());
    }

    /// Returns whether the call has reached a connection.
    public boolean wasSent() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
    }

    public synchronized void send(SqlRequest request) {
        if (!isClosed) {
            call.sendMessage(request);
        }
    }

    /// Returns the next response, or null after the timeout.
    ///
    /// @throws StatusException once, when the call has ended
    public @Nullable SqlResponse receive(long timeoutNanos)
            throws StatusException, InterruptedException {
        var next = received.poll(timeoutNanos, TimeUnit.NANOSECONDS);
        if (next == null) {
            return null;
        }
        if (next.isEmpty()) {
            throw end.join().asException();
        }
        call.request(1);
        return next.get();
    }

    /// Ends the running statement and the session.
    public synchronized void cancel(String why) {
        isClosed = true;
        call.cancel(why, null);
    }

    /// Ends an idle session. Waits briefly, so that the next call finds the session's locks free.
    public void close() {
        synchronized (this) {
            if (isClosed || end.isDone()) {
                return;
            }
            isClosed = true;
            call.halfClose();
        }
        try {
            end.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The node ends the session when it learns of the cancellation.
        }
        cancel("closed");
    }
}
