package dev.mainstay.server.pgwire;

import dev.mainstay.sql.setting.SessionSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import jdk.net.ExtendedSocketOptions;

/// The input of an authenticated client, with the settings that detect a client that is gone:
/// `client_connection_check_interval` and `tcp_keepalives_*`.
///
/// Java learns that a peer has closed only by reading. So while a statement runs, another thread
/// reads ahead, and the connection's thread gets those bytes first.
final class ClientSocket extends InputStream {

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
    private final InputStream stream;

    /// Guards `stream`, `ahead` and the socket's timeout.
    private final ReentrantLock reading = new ReentrantLock();

    private ByteBuffer ahead = ByteBuffer.allocate(0);

    /// The system's own values of the options that a session has changed.
    private final Map<String, Integer> defaults = new HashMap<>();

    private int appliedChanges = -1;

    /// When bytes were last read ahead. Volatile: written by any thread that holds `reading`.
    private volatile long heardNanos = System.nanoTime();

    /// @param stream the socket's, or that of TLS on top of it
    ClientSocket(Socket socket, InputStream stream) {
        this.socket = socket;
        this.stream = stream;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        reading.lock();
        try {
            if (!ahead.hasRemaining()) {
                return stream.read(into, from, length);
            }
            int count = Math.min(length, ahead.remaining());
            ahead.get(into, from, count);
            return count;
        } finally {
            reading.unlock();
        }
    }

    /// Like [#read(byte[], int, int)], but returns 0 if no byte arrives within `millis`.
    int read(byte[] into, int from, int length, int millis) throws IOException {
        reading.lock();
        try {
            int timeout = socket.getSoTimeout();
            socket.setSoTimeout(millis);
            try {
                return read(into, from, length);
            } catch (SocketTimeoutException _) {
                return 0;
            } finally {
                socket.setSoTimeout(timeout);
            }
        } finally {
            reading.unlock();
        }
    }

    void setTimeout(int millis) throws IOException {
        reading.lock();
        try {
            socket.setSoTimeout(millis);
        } finally {
            reading.unlock();
        }
    }

    /// Returns whether the client has closed the connection. Blocks for a millisecond. Any thread.
    boolean isGone() {
        if (!reading.tryLock()) {
            // The connection's thread reads, and sees the end by itself.
            return false;
        }
        try {
            int timeout = socket.getSoTimeout();
            socket.setSoTimeout(1);
            try {
                return readAhead();
            } finally {
                socket.setSoTimeout(timeout);
            }
        } catch (SocketTimeoutException _) {
            return false;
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
                int count = stream.read(ahead.array(), ahead.position(), ahead.remaining());
                if (count < 0) {
                    return true;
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
