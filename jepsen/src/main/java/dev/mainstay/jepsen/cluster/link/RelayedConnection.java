package dev.mainstay.jepsen.cluster.link;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection that goes through a relay: both its ends, and its threads.
final class RelayedConnection {

    private final SocketChannel caller;
    private final InetSocketAddress target;
    private final Link there;
    private final Link back;
    private final Link firewall;
    private final Consumer<RelayedConnection> onClose;
    private final ReentrantLock lock = new ReentrantLock();
    // The fields below are guarded by lock.
    private final List<Thread> threads = new ArrayList<>();
    private @Nullable SocketChannel called;
    private int ended;
    private boolean isClosed;

    RelayedConnection(
            SocketChannel caller,
            InetSocketAddress target,
            Link there,
            Link back,
            Link firewall,
            Consumer<RelayedConnection> onClose) {
        this.caller = caller;
        this.target = target;
        this.there = there;
        this.back = back;
        this.firewall = firewall;
        this.onClose = onClose;
    }

    void open() {
        start(this::run);
    }

    private void run() {
        try {
            awaitHandshake();
            var other = SocketChannel.open();
            if (!adopt(other)) {
                other.close();
                return;
            }
            other.connect(target);
            for (var end : List.of(caller, other)) {
                end.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            start(new RelayedStream(other, caller, back, this));
            new RelayedStream(caller, other, there, this).run();
        } catch (IOException e) {
            close();
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
        }
    }

    // A handshake needs both directions, whichever of them is cut.
    private void awaitHandshake() throws InterruptedException {
        for (var link : List.of(there, back)) {
            if (link.now().isCut()) {
                link.count();
            }
        }
        there.awaitOpen();
        back.awaitOpen();
    }

    /// Waits while the traffic of the connection's port is dropped.
    void awaitFirewall() throws InterruptedException {
        firewall.awaitOpen();
    }

    private boolean adopt(SocketChannel other) {
        lock.lock();
        try {
            called = other;
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    /// Runs on a thread that ends with the connection. A virtual thread would queue behind the
    /// workloads' clients, and delay the nodes' messages by seconds that no fault records.
    void start(Runnable task) {
        lock.lock();
        try {
            if (!isClosed) {
                threads.add(Thread.ofPlatform().daemon().name("relay").start(task));
            }
        } finally {
            lock.unlock();
        }
    }

    /// Shuts down the output of one end, and closes the connection once both ends are shut down.
    void endOf(SocketChannel end) throws IOException, InterruptedException {
        awaitFirewall();
        var _ = end.shutdownOutput();
        boolean isOver;
        lock.lock();
        try {
            ended++;
            isOver = ended == 2;
        } finally {
            lock.unlock();
        }
        if (isOver) {
            close();
        }
    }

    /// Closes both ends, with a reset unless both were shut down normally.
    void close() {
        List<SocketChannel> ends = new ArrayList<>();
        boolean isEarly;
        lock.lock();
        try {
            if (isClosed) {
                return;
            }
            isClosed = true;
            isEarly = ended < 2;
            ends.add(caller);
            if (called != null) {
                ends.add(called);
            }
            threads.stream()
                    .filter(thread -> !thread.equals(Thread.currentThread()))
                    .forEach(Thread::interrupt);
        } finally {
            lock.unlock();
        }
        for (var end : ends) {
            reset(end, isEarly);
        }
        onClose.accept(this);
    }

    private static void reset(SocketChannel end, boolean isEarly) {
        try {
            if (isEarly) {
                end.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            // The peer has closed the socket, so there is nothing to reset.
        }
        try {
            end.close();
        } catch (IOException e) {
            // The socket is unusable either way.
        }
    }
}
