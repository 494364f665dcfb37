package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The channel of a listening [Connection]. Only its [#socket] can block.
final class ListenerChannel extends ServerSocketChannel implements SimulatedSelector.Selectable {

    private final Connection connection = new Connection(SimulatedProcess.current());
    private final ServerSocket socket = new ServerSocket(new BlockingSocket(connection)) {};

    ListenerChannel() {
        super(Sockets.PROVIDER);
    }

    @Override
    public Connection connection() {
        return connection;
    }

    @Override
    public int readyOps() {
        return connection.backlog.isEmpty() ? 0 : SelectionKey.OP_ACCEPT;
    }

    @Override
    public ServerSocketChannel bind(SocketAddress address, int backlog) throws IOException {
        socket.bind(address, backlog);
        return this;
    }

    @Override
    public @Nullable SocketChannel accept() throws IOException {
        return connection.backlog.isEmpty()
                ? null
                : new ConnectionChannel(connection.backlog.remove());
    }

    @Override
    public ServerSocket socket() {
        return socket;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return connection.local();
    }

    @Override
    public <T> ServerSocketChannel setOption(SocketOption<T> option, T value) {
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
