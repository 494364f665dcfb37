package dev.mainstay.client.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Shows a [MovingSession] to pgjdbc as a connected socket. pgjdbc opens a further one for each
/// cancel request.
final class SessionSocket extends Socket {

    private static final int BUFFER_BYTES = 64 << 10;

    private final MovingSession session;
    private final boolean isForCancel;

    /// Weak, so that pgjdbc can still close a connection that the application has leaked.
    private WeakReference<@Nullable Connection> owner = new WeakReference<>(null);

    /// All that pgjdbc writes before its first read is the startup packet, which nobody needs.
    private boolean hasStarted;

    private ByteBuffer unread = ByteBuffer.allocate(0);
    private volatile int timeoutMillis;

    private SessionSocket(MovingSession session, boolean isForCancel) {
        this.session = session;
        this.isForCancel = isForCancel;
    }

    /// Opens a session, and returns pgjdbc's connection to it.
    static Connection connect(Options options) throws SQLException {
        var session = new MovingSession(options);
        var socket = new SessionSocket(session, false);
        // These properties have done their work at the login to the node.
        var properties = options.forAnyHost();
        List.of(
                        "ssl",
                        "sslNegotiation",
                        "channelBinding",
                        "requireAuth",
                        "protocolVersion",
                        "localSocketAddress",
                        "sendBufferSize",
                        "receiveBufferSize")
                .forEach(properties::remove);
        properties.setProperty("sslmode", "disable");
        var isTaken = new AtomicBoolean();
        try {
            var connection =
                    SocketHooks.connect(
                            options.url(options.seeds()),
                            properties,
                            () ->
                                    isTaken.getAndSet(true)
                                            ? new SessionSocket(session, true)
                                            : socket,
                            encrypted -> {});
            socket.owner = new WeakReference<>(connection);
            return connection;
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                if (isForCancel) {
                    session.cancel();
                    return -1;
                }
                hasStarted = true;
                return take(into, from, length);
            }

            @Override
            public int available() {
                return unread.remaining() + (session.hasReleased() ? 1 : 0);
            }
        };
    }

    private int take(byte[] into, int from, int length) throws IOException {
        int taken = 0;
        while (taken < length && (taken == 0 || session.hasReleased())) {
            if (!unread.hasRemaining()) {
                var message = session.read(timeoutMillis);
                if (message == null) {
                    return -1;
                }
                unread = ByteBuffer.wrap(message.bytes());
            }
            int count = Math.min(length - taken, unread.remaining());
            unread.get(into, from + taken, count);
            taken += count;
        }
        return taken;
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                if (hasStarted && length > 0) {
                    session.write(bytes, from, length, isReadOnly());
                }
            }
        };
    }

    private boolean isReadOnly() {
        var connection = owner.get();
        try {
            return connection != null && !connection.isClosed() && connection.isReadOnly();
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return session.isClosed();
    }

    @Override
    public synchronized void close() {
        if (!isForCancel) {
            session.abort();
        }
    }

    @Override
    public synchronized void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public synchronized int getSoTimeout() {
        return timeoutMillis;
    }

    // The inherited methods would open a real socket. The sockets to the nodes get these options.

    @Override
    public void setTcpNoDelay(boolean isOn) {}

    @Override
    public void setKeepAlive(boolean isOn) {}

    @Override
    public synchronized int getSendBufferSize() {
        return BUFFER_BYTES;
    }

    @Override
    public synchronized int getReceiveBufferSize() {
        return BUFFER_BYTES;
    }
}
