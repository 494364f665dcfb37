package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlDone;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.server.pgwire.MessageBudget;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.support.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One gRPC call as a blocking stream. The event loop calls the listener's methods, and the
/// session's thread receives and sends. The stream holds at most one request that has not begun to
/// run, and sends no faster than the client reads.
final class CallStream extends ServerCall.Listener<byte[]> {

    /// Larger messages count against the SQL port's [MessageBudget].
    private static final int SMALL_BYTES_MAX = 128 << 10;

    private static final Duration STALLED = Duration.ofSeconds(5);

    private final ServerCall<byte[], SqlResponse> call;
    private final MessageBudget budget;
    private final Runnable onInput;
    private final Runnable onCancel;

    // Guarded by `this`.
    private byte @Nullable [] request;
    private boolean isHalfClosed;
    private @Nullable SqlException ending;
    private @Nullable Deadline stalled;
    private long reserved;

    /// Belongs to the thread that sends.
    private boolean hasHeaders;

    CallStream(
            ServerCall<byte[], SqlResponse> call,
            MessageBudget budget,
            Runnable onInput,
            Runnable onCancel) {
        this.call = call;
        this.budget = budget;
        this.onInput = onInput;
        this.onCancel = onCancel;
    }

    /// Returns whether the call is an Execute.
    boolean hasOneRequest() {
        return call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    ConnectionLogins logins() {
        return ConnectionLogins.of(call.getAttributes());
    }

    @Override
    public void onMessage(byte[] message) {
        synchronized (this) {
            request = message;
            notifyAll();
        }
        onInput.run();
    }

    @Override
    public void onHalfClose() {
        synchronized (this) {
            isHalfClosed = true;
            notifyAll();
        }
        onInput.run();
    }

    @Override
    public void onCancel() {
        onCancel.run();
    }

    @Override
    public synchronized void onReady() {
        notifyAll();
    }

    /// Ends all waits for the client. The first reason counts. Any thread.
    synchronized void end(SqlException why) {
        if (ending == null) {
            ending = why;
        }
        notifyAll();
    }

    synchronized @Nullable SqlException ending() {
        return ending;
    }

    synchronized void checkNotEnding() {
        if (ending != null) {
            throw ending;
        }
    }

    synchronized boolean hasRequest() {
        return request != null;
    }

    /// Returns whether [#receive] would not wait.
    synchronized boolean hasInput() {
        return request != null || isHalfClosed || ending != null;
    }

    /// Lets the client's next request arrive.
    void expectRequest() {
        call.request(1);
    }

    /// Returns the next request, or null if the client sends none before the deadline. The
    /// request's memory stays reserved until [#releaseMemory].
    @Nullable SqlRequest receive(Deadline deadline) {
        byte[] bytes;
        synchronized (this) {
            while (!hasInput() && !deadline.hasPassed()) {
                await(deadline);
            }
            checkNotEnding();
            bytes = request;
            request = null;
        }
        if (bytes == null) {
            return null;
        }
        var _ = reserve(bytes.length);
        return RequestParser.read(bytes);
    }

    private void await(Deadline deadline) {
        try {
            var _ = deadline.waitOn(this);
        } catch (InterruptedException _) {
            end(StatementErrors.terminated());
        }
    }

    private long reserve(int bytes) {
        if (bytes <= SMALL_BYTES_MAX) {
            return 0;
        }
        NodeHeap.OF_PROCESS.need(bytes, 2);
        budget.require(bytes, bytes);
        synchronized (this) {
            reserved += bytes;
        }
        return bytes;
    }

    private synchronized void release(long bytes) {
        if (bytes > 0) {
            reserved -= bytes;
            budget.release(bytes);
        }
    }

    synchronized void releaseMemory() {
        release(reserved);
    }

    /// Sends a response once the client has room for it. Throws if the session ends first.
    void send(SqlResponse response) {
        awaitRoom();
        long bytes = reserve(response.getSerializedSize());
        write(response);
        if (bytes > 0) {
            awaitRoom();
            release(bytes);
        }
    }

    private synchronized void awaitRoom() {
        stalled = Deadline.in(STALLED);
        try {
            while (!call.isReady()) {
                checkNotEnding();
                await(Deadline.in(STALLED));
            }
        } finally {
            stalled = null;
        }
    }

    synchronized boolean isWaitingForRoom() {
        return stalled != null;
    }

    private void write(SqlResponse response) {
        if (!hasHeaders) {
            hasHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    /// Closes the connection of a client that holds reserved memory and does not read. Ending only
    /// the call would leave its responses in gRPC's buffers. Any thread.
    boolean evictIfStalled() {
        synchronized (this) {
            if (reserved == 0 || stalled == null || !stalled.hasPassed()) {
                return false;
            }
        }
        PortUnification.hangUp(call.getAttributes());
        return true;
    }

    /// Reports the error that ends the session, and returns the call's status. Does not wait.
    Status report(SqlException error) {
        write(
                SqlResponse.newBuilder()
                        .setError(SqlReports.of("FATAL", error))
                        .setDone(SqlDone.getDefaultInstance())
                        .build());
        return SqlReports.status(error);
    }

    void close(Status status) {
        call.close(status, new Metadata());
    }
}
