package dev.mainstay.server.node.sites;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Forwards the connections of a loopback port to another, and delays every byte in both
/// directions.
public final class DelayProxy implements AutoCloseable {

    /// An empty chunk ends the connection.
    private record Chunk(byte[] bytes, long dueNanos) {}

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Duration delay;

    public DelayProxy(int target, Duration delay) throws IOException {
        this.delay = delay;
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try {
                    var client = listener.accept();
                    var server = new Socket(InetAddress.getLoopbackAddress(), target);
                    forward(client, server);
                    forward(server, client);
                } catch (IOException _) {
                    // The proxy is closed, or the target is down.
                }
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void forward(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        var chunks = new LinkedBlockingQueue<Chunk>();
        Thread.startVirtualThread(() -> {
            var buffer = new byte[1 << 16];
            try {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    chunks.add(
                            new Chunk(
                                    Arrays.copyOf(buffer, count),
                                    System.nanoTime() + delay.toNanos()));
                }
            } catch (IOException _) {
                // The connection has ended.
            }
            chunks.add(new Chunk(new byte[0], 0));
        });
        Thread.startVirtualThread(() -> {
            try (to) {
                for (var chunk = chunks.take(); chunk.bytes.length > 0; chunk = chunks.take()) {
                    TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
                    to.getOutputStream().write(chunk.bytes);
                }
            } catch (IOException | InterruptedException _) {
                // The connection has ended.
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
