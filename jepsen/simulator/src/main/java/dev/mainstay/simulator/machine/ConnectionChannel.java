package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The channel of one end of a [Connection], as Netty uses it: it never blocks.
final class ConnectionChannel extends SocketChannel implements SimulatedSelector.Selectable {

    private final Connection connection;
    private final Socket socket;
    private boolean isPending;

    ConnectionChannel(Connection connection) throws IOException {
        super(Sockets.PROVIDER);
        this.connection = connection;
        socket =
                new Socket(new BlockingSocket(connection)) {
                    @Override
                    public SocketAddress getLocalSocketAddress() {
                        return connection.local();
                    }

                    @Override
                    public @Nullable SocketAddress getRemoteSocketAddress() {
                        return connection.remote;
                    }

                    @Override
                    public boolean isInputShutdown() {
                        return connection.isInputShut;
                    }

                    @Override
                    public boolean isOutputShutdown() {
                        return connection.isOutputShut;
                    }
                };
    }

    @Override
    public Connection connection() {
        return connection;
    }

    @Override
    public int readyOps() {
        if (!isConnected()) {
            return connection.isEstablished || connection.isReset ? SelectionKey.OP_CONNECT : 0;
        }
        return (connection.isReadable() ? SelectionKey.OP_READ : 0)
                | (connection.isWritable() ? SelectionKey.OP_WRITE : 0);
    }

    @Override
    public boolean connect(SocketAddress remote) throws IOException {
        if (isBlocking()) {
            throw new IllegalBlockingModeException();
        }
        connection.connect((InetSocketAddress) remote);
        isPending = true;
        return false;
    }

    @Override
    public boolean finishConnect() throws IOException {
        if (connection.isReset && !connection.isEstablished) {
            close();
            throw new ConnectException("Connection refused");
        }
        isPending = !connection.isEstablished;
        return !isPending;
    }

    @Override
    public boolean isConnected() {
        return connection.isEstablished && !isPending && isOpen();
    }

    @Override
    public boolean isConnectionPending() {
        return isPending;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return connection.read(into);
    }

    @Override
    public long read(ByteBuffer[] into, int from, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        return connection.write(bytes);
    }

    @Override
    public long write(ByteBuffer[] buffers, int from, int length) throws IOException {
        return connection.write(Arrays.copyOfRange(buffers, from, from + length));
    }

    @Override
    public SocketChannel shutdownInput() {
        connection.shutdownInput();
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() {
        connection.shutdownOutput();
        return this;
    }

    @Override
    public Socket socket() {
        return socket;
    }

    @Override
    public SocketChannel bind(SocketAddress local) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SocketAddress getLocalAddress() {
        return connection.local();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() {
        return connection.remote;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) {
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of();
    }

    @Override
    protected void implCloseSelectableChannel() {
        connection.close();
    }

    @Override
    protected void implConfigureBlocking(boolean blocks) {}
}
