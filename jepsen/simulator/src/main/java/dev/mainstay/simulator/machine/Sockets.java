package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/// Gives the whole JVM simulated sockets, so that no packet of a simulation can leave it.
public final class Sockets extends SelectorProvider {

    static final Sockets PROVIDER = new Sockets();

    private Sockets() {}

    @SuppressWarnings("deprecation") // the only way to reach every `new Socket()`
    public static void install() throws IOException {
        Socket.setSocketImplFactory(BlockingSocket::new);
        ServerSocket.setSocketFactory(BlockingSocket::new);
    }

    @Replaces(value = "java.nio.channels.spi.SelectorProvider", scope = Replaces.Scope.ALL_THREADS)
    public static SelectorProvider provider() {
        return PROVIDER;
    }

    @Override
    public AbstractSelector openSelector() {
        return new SimulatedSelector();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
        return new ListenerChannel();
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return new ConnectionChannel(new Connection(SimulatedProcess.current()));
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        throw new UnsupportedOperationException();
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Pipe openPipe() {
        throw new UnsupportedOperationException();
    }
}
