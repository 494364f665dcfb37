package dev.mainstay.server.pgwire;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/// Forwards the connections of a loopback port to a node, and loses one at a chosen byte.
final class CuttingProxy implements AutoCloseable {

    /// How many more bytes pass in each direction before a connection is cut.
    final AtomicLong requestBytes = new AtomicLong(Long.MAX_VALUE);

    final AtomicLong answerBytes = new AtomicLong(Long.MAX_VALUE);

    /// How often a client has sent something after it had received something.
    final AtomicInteger roundTrips = new AtomicInteger();

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch running = new CountDownLatch(0);

    CuttingProxy(int target) throws IOException {
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try {
                    serve(listener.accept(), target);
                } catch (IOException _) {
                    // The proxy is closed.
                }
            }
        });
    }

    private void serve(Socket client, int target) throws IOException {
        try {
            var server = new Socket(InetAddress.getLoopbackAddress(), target);
            var isProbe = new AtomicBoolean();
            var hasAnswer = new AtomicBoolean();
            forward(
                    client,
                    server,
                    requestBytes,
                    count -> {
                        isProbe.set(count == 8);
                        roundTrips.addAndGet(hasAnswer.getAndSet(false) ? 1 : 0);
                        return !isProbe.get();
                    });
            forward(
                    server,
                    client,
                    answerBytes,
                    _ -> {
                        hasAnswer.set(true);
                        return !isProbe.get();
                    });
        } catch (IOException _) {
            client.close();
        }
    }

    /// @param counts learns of each piece, and says whether the piece counts towards the cut
    private void forward(Socket from, Socket to, AtomicLong left, IntPredicate counts)
            throws IOException {
        to.setTcpNoDelay(true);
        sockets.add(from);
        Thread.startVirtualThread(() -> {
            var buffer = new byte[1 << 16];
            try (from;
                    to) {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    running.await();
                    long passing = counts.test(count) ? left.getAndAdd(-count) : count;
                    to.getOutputStream().write(buffer, 0, Math.clamp(passing, 0, count));
                    if (passing < count) {
                        left.set(Long.MAX_VALUE);
                        break;
                    }
                }
            } catch (IOException | InterruptedException _) {
                // The connection has ended.
            }
            sockets.remove(from);
        });
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /// Holds all bytes back until [#thaw], as a frozen node does.
    void freeze() {
        running = new CountDownLatch(1);
    }

    void thaw() {
        running.countDown();
    }

    void cutAll() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cutAll();
        thaw();
    }
}
