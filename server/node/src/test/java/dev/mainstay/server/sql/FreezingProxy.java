package dev.mainstay.server.sql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Forwards a local port until it is frozen. It then accepts connections, and answers nothing.
final class FreezingProxy implements AutoCloseable {

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    // Both written by the test, and the first also by the forwarding threads.
    private volatile boolean isFrozen;
    private volatile @Nullable String lastText;

    FreezingProxy(int target) throws IOException {
        Thread.ofVirtual().start(() -> accept(target));
    }

    int port() {
        return port.getLocalPort();
    }

    void freeze() {
        isFrozen = true;
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /// Freezes once it has forwarded `text`.
    void freezeAfter(String text) {
        lastText = text;
    }

    private void accept(int target) {
        try {
            while (true) {
                var client = port.accept();
                sockets.add(client);
                var server = new Socket(port.getInetAddress(), target);
                sockets.add(server);
                Thread.ofVirtual().start(() -> forward(client, server));
                Thread.ofVirtual().start(() -> forward(server, client));
            }
        } catch (IOException e) {
            // The test is over.
        }
    }

    private void forward(Socket from, Socket to) {
        var bytes = new byte[8192];
        try (to) {
            var in = from.getInputStream();
            for (int count = in.read(bytes); count > 0; count = in.read(bytes)) {
                if (!isFrozen) {
                    var text = lastText;
                    if (text != null
                            && new String(bytes, 0, count, StandardCharsets.UTF_8).contains(text)) {
                        freeze();
                    }
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
        } catch (IOException e) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
