package dev.mainstay.server.pgwire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Forwards the connections of a loopback port to a node, and loses one at a chosen byte.
final class CuttingProxy implements AutoCloseable {

    /// How many more bytes pass in each direction before a connection is cut.
    final AtomicLong requestBytes = new AtomicLong(Long.MAX_VALUE);

    final AtomicLong answerBytes = new AtomicLong(Long.MAX_VALUE);

    /// How often a client has sent something after it had received something.
    final AtomicInteger roundTrips = new AtomicInteger();

    /// Whether the node's answers still arrive after the requests are cut. Set before any cut.
    volatile boolean outlastsRequestCut;

    /// The port to which new connections go. Written by the test.
    volatile int target;

    /// A cut after so many bytes in one direction.
    record Cut(String direction, AtomicLong left, long bytes) {
        void arm() {
            left.set(bytes);
        }
    }

    private final ByteArrayOutputStream requests = new ByteArrayOutputStream();
    private final ByteArrayOutputStream answers = new ByteArrayOutputStream();

    /// Written by the test.
    private volatile boolean isRecording;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch running = new CountDownLatch(0);

    CuttingProxy(int port) throws IOException {
        target = port;
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try {
                    serve(listener.accept());
                } catch (IOException _) {
                    // The proxy is closed.
                }
            }
        });
    }

    private void serve(Socket client) throws IOException {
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
        boolean isRequests = left.equals(requestBytes);
        Thread.startVirtualThread(() -> {
            var buffer = new byte[1 << 16];
            try (from;
                    to) {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    running.await();
                    boolean isCounted = counts.test(count);
                    if (isCounted && isRecording) {
                        (isRequests ? requests : answers).write(buffer, 0, count);
                    }
                    long passing = isCounted ? left.getAndAdd(-count) : count;
                    to.getOutputStream().write(buffer, 0, Math.clamp(passing, 0, count));
                    if (passing < count) {
                        left.set(Long.MAX_VALUE);
                        if (isRequests && outlastsRequestCut) {
                            // The other direction closes the sockets when the node has left.
                            to.shutdownOutput();
                            from.getInputStream().transferTo(OutputStream.nullOutputStream());
                        }
                        break;
                    }
                }
            } catch (IOException | InterruptedException _) {
                // The connection has ended.
            }
            sockets.remove(from);
        });
    }

    /// Records what passes until [#disarm]. Call it between two messages of the only connection.
    void record() {
        requests.reset();
        answers.reset();
        isRecording = true;
    }

    void disarm() {
        isRecording = false;
        requestBytes.set(Long.MAX_VALUE);
        answerBytes.set(Long.MAX_VALUE);
    }

    List<Cut> cutsBeforeRecordedMessages() {
        var cuts = new ArrayList<Cut>();
        starts(requests).forEach(at -> cuts.add(new Cut("requests", requestBytes, at)));
        starts(answers).forEach(at -> cuts.add(new Cut("answers", answerBytes, at)));
        return cuts;
    }

    private static IntStream starts(ByteArrayOutputStream messages) {
        var bytes = ByteBuffer.wrap(messages.toByteArray());
        return IntStream.iterate(0, at -> at < bytes.limit(), at -> at + 1 + bytes.getInt(at + 1));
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
