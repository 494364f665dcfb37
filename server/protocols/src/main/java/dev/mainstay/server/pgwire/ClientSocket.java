package dev.mainstay.server.pgwire;

import dev.mainstay.sql.setting.SessionSettings;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import jdk.net.ExtendedSocketOptions;

/// The socket of a client, with the settings that detect a client that is gone:
/// `client_connection_check_interval` and `tcp_keepalives_*`.
///
/// Java learns that a peer has closed only by reading. So while a statement runs, another thread
/// reads ahead, and the connection's thread gets those bytes first.
final class ClientSocket {

    private static final int AHEAD_MAX = 64 << 10;

    private static final Map<String, SocketOption<Integer>> KEEPALIVES =
            Map.of(
                    "tcp_keepalives_idle",
                    ExtendedSocketOptions.TCP_KEEPIDLE,
                    "tcp_keepalives_interval",
                    ExtendedSocketOptions.TCP_KEEPINTERVAL,
                    "tcp_keepalives_count",
                    ExtendedSocketOptions.TCP_KEEPCOUNT);

    /// The largest value that Linux takes for a time, and for the count.
    private static final int SECONDS_MAX = 32_767;

    private static final int COUNT_MAX = 127;

    private final Socket socket;
    private final TcpTransport tcp;

    /// Replaced only during the login, before other threads use the socket.
    private Transport transport;

    /// The timeout of the connection's own thread; 0 for none.
    private int timeoutMillis;

    /// Guards `ahead` and all reads.
    private final ReentrantLock reading = new ReentrantLock();

    private ByteBuffer ahead = ByteBuffer.allocate(0);

    /// The system's own values of the options that a session has changed.
    private final Map<String, Integer> defaults = new HashMap<>();

    private int appliedChanges = -1;

    /// When bytes were last read ahead. Volatile: written by any thread that holds `reading`.
    private volatile long heardNanos = System.nanoTime();

    ClientSocket(Socket socket) throws IOException {
        this.socket = socket;
        this.tcp = new TcpTransport(socket);
        this.transport = tcp;
    }

    /// Runs the server's side of the handshake, and encrypts all later traffic.
    ///
    /// @param consumed the bytes of the handshake that were read already
    TlsTransport secure(SSLEngine engine, byte[] consumed) throws IOException {
        var tls = new TlsTransport(engine, tcp, consumed);
        tls.handshake();
        transport = tls;
        return tls;
    }

    /// Reads at least one byte, or returns -1 at the end of the stream. Throws
    /// [SocketTimeoutException] after the time of [#setTimeout].
    int read(byte[] into, int from, int length) throws IOException {
        long began = timeoutMillis == 0 ? 0 : System.nanoTime();
        int count = read(into, from, length, timeoutMillis);
        while (count == 0) {
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) >= timeoutMillis) {
                throw new SocketTimeoutException();
            }
            count = read(into, from, length, timeoutMillis);
        }
        return count;
    }

    /// See [Transport#read].
    int read(byte[] into, int from, int length, int millis) throws IOException {
        reading.lock();
        try {
            if (!ahead.hasRemaining()) {
                return transport.read(into, from, length, millis);
            }
            int count = Math.min(length, ahead.remaining());
            ahead.get(into, from, count);
            return count;
        } finally {
            reading.unlock();
        }
    }

    /// See [TcpTransport#awaitInput]. The last read must have timed out, so that TLS has no whole
    /// record left.
    void awaitInput(int millis) throws IOException {
        reading.lock();
        try {
            if (!ahead.hasRemaining()) {
                tcp.awaitInput(millis);
            }
        } finally {
            reading.unlock();
        }
    }

    /// See [TcpTransport#isInputWaiting]. Any thread.
    boolean isInputWaiting() {
        return tcp.isInputWaiting();
    }

    void setTimeout(int millis) {
        timeoutMillis = millis;
    }

    void write(byte[] bytes, int from, int length) throws IOException {
        transport.write(bytes, from, length);
    }

    /// Gives up the empty buffers for reading.
    void releaseInput() {
        reading.lock();
        try {
            ahead = ahead.hasRemaining() ? ahead : ByteBuffer.allocate(0);
            transport.releaseInput();
        } finally {
            reading.unlock();
        }
    }

    void releaseOutput() {
        transport.releaseOutput();
    }

    /// Any thread.
    void close() throws IOException {
        tcp.close();
    }

    /// Returns whether the client has closed the connection. Blocks for a millisecond. Any thread.
    boolean isGone() {
        if (!reading.tryLock()) {
            // The connection's thread reads, and sees the end by itself.
            return false;
        }
        try {
            return readAhead();
        } catch (IOException _) {
            return true;
        } finally {
            reading.unlock();
        }
    }

    /// Returns whether a read would find bytes or the end of the stream. Blocks for a millisecond
    /// if it would not.
    boolean hasInput() {
        reading.lock();
        try {
            return ahead.hasRemaining() || isGone() || ahead.hasRemaining();
        } finally {
            reading.unlock();
        }
    }

    /// Returns the time since [#isGone] or [#hasInput] last found new bytes. Any thread.
    long silentNanos() {
        return System.nanoTime() - heardNanos;
    }

    /// Buffers the available bytes; returns true at the end of the stream.
    private boolean readAhead() throws IOException {
        ahead = ahead.capacity() == 0 ? ByteBuffer.allocate(AHEAD_MAX) : ahead.compact();
        try {
            while (ahead.hasRemaining()) {
                int count = transport.read(ahead.array(), ahead.position(), ahead.remaining(), 1);
                if (count <= 0) {
                    return count < 0;
                }
                ahead.position(ahead.position() + count);
                heardNanos = System.nanoTime();
            }
            return false;
        } finally {
            ahead.flip();
        }
    }

    /// Applies the session's keepalive settings to the socket; 0 means the system's default.
    void applyKeepalives(SessionSettings settings) throws IOException {
        if (appliedChanges == settings.changes()) {
            return;
        }
        appliedChanges = settings.changes();
        for (var keepalive : KEEPALIVES.entrySet()) {
            var name = keepalive.getKey();
            var option = keepalive.getValue();
            int wanted =
                    (int)
                            Math.min(
                                    settings.number(name),
                                    name.endsWith("count") ? COUNT_MAX : SECONDS_MAX);
            if (wanted != 0) {
                defaults.putIfAbsent(name, socket.getOption(option));
                socket.setOption(option, wanted);
            } else if (defaults.containsKey(name)) {
                socket.setOption(option, defaults.remove(name));
            }
        }
    }
}
