package dev.mainstay.client.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.postgresql.core.SocketFactoryFactory;

/// Opens a pgjdbc connection on sockets that the caller supplies. pgjdbc creates its factories from
/// class names, so the caller's objects reach them through the connecting thread.
final class SocketHooks {

    interface Source {
        Socket create() throws IOException;
    }

    private record Hooks(Properties given, Source sockets, Consumer<Socket> onTls) {}

    private static final ThreadLocal<Hooks> CURRENT = new ThreadLocal<>();

    private SocketHooks() {}

    /// @param sockets also makes the sockets for cancel requests, later and on any thread
    /// @param onTls gets the encrypted socket, if there is one
    static Connection connect(String url, Properties given, Source sockets, Consumer<Socket> onTls)
            throws SQLException {
        var properties = new Properties(given);
        properties.setProperty("socketFactory", Factory.class.getName());
        properties.setProperty("sslfactory", Factory.class.getName());
        // With a timeout, pgjdbc would connect on another thread.
        properties.setProperty("loginTimeout", "0");
        CURRENT.set(new Hooks(given, sockets, onTls));
        try {
            return Objects.requireNonNull(new org.postgresql.Driver().connect(url, properties));
        } finally {
            CURRENT.remove();
        }
    }

    /// Public for pgjdbc, which uses only the first two methods.
    public static final class Factory extends SSLSocketFactory {
        private final Hooks hooks = Objects.requireNonNull(CURRENT.get());

        @Override
        public Socket createSocket() throws IOException {
            return hooks.sockets.create();
        }

        @Override
        public Socket createSocket(Socket plain, String host, int port, boolean closesPlain)
                throws IOException {
            try {
                var factory = SocketFactoryFactory.getSslSocketFactory(hooks.given);
                var socket = factory.createSocket(plain, host, port, closesPlain);
                hooks.onTls.accept(socket);
                return socket;
            } catch (SQLException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String[] getDefaultCipherSuites() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            throw new UnsupportedOperationException();
        }
    }
}
