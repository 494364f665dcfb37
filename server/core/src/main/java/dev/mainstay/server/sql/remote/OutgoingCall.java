package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.command.TxnId;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries the messages of a [LinkStream] on one gRPC call after another, each message once and in
/// order. So the locks, waits and views of a stream outlast a broken connection. [IncomingCall] is
/// the other end. Any thread may call the methods, which do their work on the event loop.
final class OutgoingCall {

    /// The codes with which the other node says that the stream is over.
    private static final Set<Status.Code> FINAL =
            EnumSet.of(
                    Status.Code.OK,
                    Status.Code.NOT_FOUND,
                    Status.Code.DEADLINE_EXCEEDED,
                    Status.Code.INVALID_ARGUMENT,
                    LinkProtocol.TOO_SLOW.getCode());

    private final Channel channel;
    private final Executor eventLoop;
    private final Consumer<byte[]> receiver;
    private final Consumer<Status> onEnd;
    private final OutgoingMessages requests;
    private final AtomicLong received = new AtomicLong();

    /// Null between two calls. Volatile: written by the event loop.
    private volatile @Nullable ClientCall<byte[], byte[]> call;

    /// The lease by which the other node finds the stream; null if the stream ends with its call.
    private @Nullable TxnId name;

    private long attempts;
    private boolean isOver;

    OutgoingCall(
            Channel channel,
            Executor eventLoop,
            Consumer<byte[]> receiver,
            Consumer<Status> onEnd) {
        this.channel = channel;
        this.eventLoop = eventLoop;
        this.receiver = receiver;
        this.onEnd = onEnd;
        requests = new OutgoingMessages(eventLoop);
    }

    /// @param mayReconnect whether [#acknowledge] will follow
    void open(boolean mayReconnect) {
        onLoop(() -> {
            requests.setKeeping(mayReconnect);
            requests.attach(start(0)::sendMessage);
        });
    }

    void send(byte[] message) {
        requests.add(message);
    }

    long received() {
        return received.get();
    }

    boolean isConnected() {
        return call != null;
    }

    /// Notes that the other node keeps the stream under a lease, and has got so many messages.
    void acknowledge(TxnId lease, long messages) {
        onLoop(() -> {
            assert name == null || name.equals(lease)
                    : "the stream of " + name + " gets the lease " + lease;
            name = lease;
            requests.acknowledge(messages);
        });
    }

    /// Continues on a new call if the last one has failed.
    ///
    /// @param isStuck whether to replace a connection too that has reported no failure
    void reconnect(boolean isStuck) {
        onLoop(() -> {
            var lease = name;
            if (isOver || lease == null || (call != null && !isStuck)) {
                return;
            }
            if (call != null && channel instanceof ManagedChannel managed) {
                managed.enterIdle();
            }
            detach(old -> old.cancel("no answer", null));
            var where = new Reconnect(lease, ++attempts, requests.firstKept(), received());
            var next = start(where.firstResponse());
            next.sendMessage(where.encode());
            requests.attach(next::sendMessage);
        });
    }

    private ClientCall<byte[], byte[]> start(long firstResponse) {
        assert call == null : "the stream of " + name + " runs on two calls";
        var started = channel.newCall(LinkProtocol.OPEN, CallOptions.DEFAULT);
        call = started;
        started.start(
                new ClientCall.Listener<>() {
                    private long next = firstResponse;

                    @Override
                    public void onMessage(byte[] message) {
                        long number = next++;
                        assert number <= received() : "a response before " + number + " is missing";
                        if (received.compareAndSet(number, next)) {
                            receiver.accept(message);
                        }
                        started.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onLoop(() -> handleClose(started, status));
                    }
                },
                new Metadata());
        started.request(1);
        return started;
    }

    private void handleClose(ClientCall<byte[], byte[]> closed, Status status) {
        if (closed.equals(call)) {
            detach(_ -> {});
            if (name == null || FINAL.contains(status.getCode())) {
                isOver = true;
                onEnd.accept(status);
            }
        }
    }

    /// @param freesLocks whether the other node may revoke the locks without waiting for the lease
    void close(boolean freesLocks) {
        onLoop(() -> {
            isOver = true;
            requests.setKeeping(false);
            detach(freesLocks ? ClientCall::halfClose : old -> old.cancel("given up", null));
        });
    }

    private void detach(Consumer<ClientCall<byte[], byte[]>> ending) {
        var old = call;
        call = null;
        requests.attach(_ -> {});
        if (old != null) {
            ending.accept(old);
        }
    }

    private void onLoop(Runnable work) {
        eventLoop.execute(work);
    }
}
