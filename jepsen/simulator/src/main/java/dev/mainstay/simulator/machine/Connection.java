package dev.mainstay.simulator.machine;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A TCP socket as the kernel keeps it: a listener, or one end of a connection. No method blocks.
final class Connection implements Closeable {

    /// The bytes that may be sent and not yet read.
    private static final int WINDOW = 1 << 20;

    private static final long RETRANSMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETRANSMIT_CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int RETRANSMITS_MAX = 12;

    final Waiters waiters = new Waiters();
    final Deque<Connection> backlog = new ArrayDeque<>();
    private final SimulatedProcess process;
    private final Host host;
    private final Scheduler scheduler;
    private final Deque<Segment> sent = new ArrayDeque<>();
    private final Deque<ByteBuffer> received = new ArrayDeque<>();
    private @Nullable Connection peer;
    private Host peerHost;
    private int serverPort;
    private int unread;
    int localPort;
    @Nullable InetSocketAddress remote;
    boolean isEstablished;
    boolean isReset;
    boolean isClosed;
    boolean isInputShut;
    boolean isOutputShut;
    private boolean hasEof;

    private record Segment(long due, Runnable arrival) {}

    Connection(SimulatedProcess process) {
        this.process = process;
        host = process.host();
        peerHost = host;
        scheduler = host.scheduler;
        process.descriptors.add(this);
    }

    InetSocketAddress local() {
        return new InetSocketAddress(host.address(), localPort);
    }

    Network.Packet packet() {
        return new Network.Packet(
                host,
                peerHost,
                localPort == serverPort ? host : peerHost,
                serverPort,
                !isEstablished);
    }

    void bind(int port) throws BindException {
        if (host.listeners.containsKey(port)) {
            throw new BindException("Address already in use");
        }
        localPort = port == 0 ? host.freePort() : port;
    }

    void listen() {
        host.listeners.put(localPort, this);
    }

    void connect(InetSocketAddress address) throws IOException {
        var target = scheduler.network.hosts.get(address.getAddress());
        if (target == null) {
            throw new NoRouteToHostException("No route to host");
        }
        bind(localPort);
        remote = address;
        peerHost = target;
        serverPort = address.getPort();
        transmit(this::answerConnect);
    }

    private void answerConnect() {
        var listener = peerHost.listeners.get(serverPort);
        if (listener == null) {
            replyWithReset();
            return;
        }
        var accepted = new Connection(listener.process);
        accepted.peerHost = host;
        accepted.localPort = serverPort;
        accepted.serverPort = serverPort;
        accepted.remote = local();
        accepted.establish(this);
        accepted.send(_ -> {
            establish(accepted);
            send(_ -> listener.enqueue(accepted));
        });
    }

    private void enqueue(Connection accepted) {
        if (isClosed) {
            accepted.abort();
        } else {
            backlog.add(accepted);
            waiters.wake();
        }
    }

    private void establish(Connection other) {
        peer = other;
        isEstablished = true;
        scheduler.network.connections.add(this);
        waiters.wake();
    }

    /// Sends a segment that has an effect on the other end, unless that end is gone.
    private void send(Consumer<Connection> effect) {
        var other = Objects.requireNonNull(peer);
        transmit(() -> {
            if (other.isClosed || other.isReset) {
                replyWithReset();
            } else {
                effect.accept(other);
                other.waiters.wake();
            }
        });
    }

    private void replyWithReset() {
        var other = peer;
        var back = new Network.Packet(peerHost, host, peerHost, serverPort, false);
        if (other != null) {
            other.transmit(this::reset);
        } else if (scheduler.network.fate(back) == Network.Fate.ARRIVES) {
            scheduler.after(scheduler.network.delay(back), this::reset);
        }
    }

    private void transmit(Runnable arrival) {
        sent.add(new Segment(scheduler.now() + scheduler.network.delay(packet()), arrival));
        if (sent.size() == 1) {
            scheduleNext();
        }
    }

    private void scheduleNext() {
        var next = sent.peek();
        if (next != null) {
            scheduler.after(Math.max(0, next.due - scheduler.now()), () -> deliver(next, 0));
        }
    }

    private void deliver(Segment segment, int retransmits) {
        if (!segment.equals(sent.peek())) {
            return;
        }
        switch (retransmits == RETRANSMITS_MAX || !host.isOn
                ? Network.Fate.REJECTED
                : scheduler.network.fate(packet())) {
            case ARRIVES -> {
                sent.remove();
                scheduleNext();
                segment.arrival.run();
            }
            case DROPPED ->
                    scheduler.after(
                            (isEstablished ? RETRANSMIT_NANOS : RETRANSMIT_CONNECT_NANOS)
                                    << retransmits,
                            () -> deliver(segment, retransmits + 1));
            case REJECTED -> reset();
        }
    }

    void reset() {
        isReset = true;
        sent.clear();
        waiters.wake();
    }

    boolean isReadable() {
        return !received.isEmpty() || hasEof || isInputShut || isReset || isClosed;
    }

    boolean isWritable() {
        return unread < WINDOW || isOutputShut || isReset || isClosed;
    }

    int available() {
        return received.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    /// Returns -1 at the end of the stream.
    int read(ByteBuffer into) throws SocketException {
        if (isClosed || (isReset && !hasEof && received.isEmpty())) {
            throw new SocketException(isClosed ? "Socket closed" : "Connection reset");
        }
        if (isInputShut || received.isEmpty()) {
            return isInputShut || hasEof ? -1 : 0;
        }
        int count = 0;
        while (into.hasRemaining() && !received.isEmpty()) {
            var next = received.getFirst();
            int length = Math.min(into.remaining(), next.remaining());
            into.put(next.slice(next.position(), length));
            count += length;
            if (!next.position(next.position() + length).hasRemaining()) {
                received.remove();
            }
        }
        var sender = Objects.requireNonNull(peer);
        if (!sender.isWritable()) {
            sender.waiters.wake();
        }
        sender.unread -= count;
        return count;
    }

    int write(ByteBuffer... buffers) throws SocketException {
        if (isClosed || isReset || isOutputShut) {
            throw new SocketException(isClosed ? "Socket closed" : "Broken pipe");
        }
        int wanted = 0;
        for (var buffer : buffers) {
            wanted += buffer.remaining();
        }
        var bytes = new byte[Math.min(wanted, WINDOW - unread)];
        int done = 0;
        for (var buffer : buffers) {
            int length = Math.min(buffer.remaining(), bytes.length - done);
            buffer.get(bytes, done, length);
            done += length;
        }
        if (done > 0) {
            unread += done;
            send(other -> other.received.add(ByteBuffer.wrap(bytes)));
        }
        return done;
    }

    void shutdownInput() {
        isInputShut = true;
        waiters.wake();
    }

    void shutdownOutput() {
        if (isEstablished && !isOutputShut && !isReset) {
            send(other -> other.hasEof = true);
        }
        isOutputShut = true;
        waiters.wake();
    }

    private void abort() {
        send(Connection::reset);
        isReset = true;
        close();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (!host.isOn || !isEstablished) {
            reset();
        } else if (!received.isEmpty() && !isReset) {
            abort();
        }
        shutdownOutput();
        backlog.stream().filter(_ -> host.isOn).forEach(Connection::abort);
        backlog.clear();
        host.listeners.remove(localPort, this);
        process.descriptors.remove(this);
        scheduler.network.connections.remove(this);
    }
}
