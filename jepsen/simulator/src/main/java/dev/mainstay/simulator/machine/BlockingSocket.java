package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Lets `Socket` and `ServerSocket` use a [Connection].
final class BlockingSocket extends SocketImpl {

    private @Nullable Connection connection;
    private int timeoutMillis;

    BlockingSocket() {}

    BlockingSocket(Connection connection) {
        this.connection = connection;
    }

    private Connection connection() {
        if (connection == null) {
            connection = new Connection(SimulatedProcess.current());
        }
        return connection;
    }

    private void await(BooleanSupplier condition, int millis, String what) throws IOException {
        if (condition.getAsBoolean()) {
            return;
        }
        var thread = SimulatedThread.current().visible;
        BooleanSupplier isInterrupted =
                () -> thread instanceof Threads.InterruptibleThread && thread.isInterrupted();
        if (!connection()
                .waiters
                .await(
                        () ->
                                condition.getAsBoolean()
                                        || connection().isClosed
                                        || isInterrupted.getAsBoolean(),
                        millis)) {
            throw new SocketTimeoutException(what + " timed out");
        }
        if (connection().isClosed || !condition.getAsBoolean()) {
            close();
            throw new SocketException("Socket closed");
        }
    }

    @Override
    protected void create(boolean isStream) {}

    @Override
    protected void connect(String host, int port) throws IOException {
        connect(new InetSocketAddress(host, port), 0);
    }

    @Override
    protected void connect(InetAddress host, int port) throws IOException {
        connect(new InetSocketAddress(host, port), 0);
    }

    @Override
    protected void connect(SocketAddress target, int millis) throws IOException {
        var end = connection();
        end.connect((InetSocketAddress) target);
        await(() -> end.isEstablished || end.isReset, millis, "Connect");
        if (!end.isEstablished) {
            throw new ConnectException("Connection refused");
        }
        adopt(end);
    }

    private void adopt(Connection end) {
        var remote = Objects.requireNonNull(end.remote);
        connection = end;
        address = remote.getAddress();
        port = remote.getPort();
        localport = end.localPort;
    }

    @Override
    protected void bind(InetAddress host, int port) throws IOException {
        connection().bind(port);
        address = host;
        localport = connection().localPort;
    }

    @Override
    protected void listen(int backlog) {
        connection().listen();
    }

    @Override
    protected void accept(SocketImpl accepted) throws IOException {
        await(() -> !connection().backlog.isEmpty(), timeoutMillis, "Accept");
        ((BlockingSocket) accepted).adopt(connection().backlog.remove());
    }

    @Override
    protected InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                var one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                await(() -> length == 0 || connection().isReadable(), timeoutMillis, "Read");
                return connection().read(ByteBuffer.wrap(into, from, length));
            }

            @Override
            public int available() {
                return connection().available();
            }
        };
    }

    @Override
    protected OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                for (var left = ByteBuffer.wrap(bytes, from, length); left.hasRemaining(); ) {
                    await(connection()::isWritable, 0, "Write");
                    var _ = connection().write(left);
                }
            }
        };
    }

    @Override
    protected int available() {
        return connection().available();
    }

    @Override
    protected void shutdownInput() {
        connection().shutdownInput();
    }

    @Override
    protected void shutdownOutput() {
        connection().shutdownOutput();
    }

    @Override
    protected void close() {
        connection().close();
    }

    @Override
    protected void sendUrgentData(int data) {
        throw new UnsupportedOperationException();
    }

    /// Only the timeout has an effect; there are no keepalives of TCP.
    @Override
    public void setOption(int option, Object value) {
        timeoutMillis = option == SO_TIMEOUT ? (int) value : timeoutMillis;
    }

    @Override
    protected <T> void setOption(SocketOption<T> option, T value) {}

    @Override
    protected <T> T getOption(SocketOption<T> option) {
        return option.type().cast(1);
    }

    @Override
    public Object getOption(int option) {
        return switch (option) {
            case SO_TIMEOUT -> timeoutMillis;
            case SO_BINDADDR -> connection().local().getAddress();
            case SO_SNDBUF, SO_RCVBUF -> 64 << 10;
            default -> false;
        };
    }
}
