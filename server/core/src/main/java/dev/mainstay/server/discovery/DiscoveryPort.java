package dev.mainstay.server.discovery;

import com.google.common.hash.Hashing;
import com.google.common.net.HostAndPort;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.ThrottledAudit;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the peers whether this node has data, and issues their certificates. The port is open
/// before the node starts, and answers from the data directory alone.
final class DiscoveryPort implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryPort.class);
    private static final int CONNECTIONS_MAX = 32;

    /// @param publicKey in Base64 if the caller wants a certificate for it; otherwise empty
    record Request(String name, String host, String publicKey) {}

    /// @param host the answering node's `advertise.host`
    /// @param peers its `cluster.peers`
    /// @param certificates by file name; empty unless they were requested and could be issued
    /// @param standbyOf its `cluster.standby_of`
    /// @param authority a hash of its certificate authority
    record Answer(
            String name,
            String host,
            int grpcPort,
            String peers,
            boolean isEmpty,
            boolean hasAuthority,
            Map<String, String> certificates,
            String standbyOf,
            String authority) {
        String grpcAddress() {
            return HostAndPort.fromParts(host, grpcPort).toString();
        }
    }

    private final NodeConfig config;
    private final byte[] secret;
    private final Discovery.EmptyCheck directory;
    private final ServerSocket server = new ServerSocket();
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    private final ThrottledAudit audit = new ThrottledAudit();

    DiscoveryPort(NodeConfig config, byte[] secret, Discovery.EmptyCheck directory)
            throws IOException {
        this.config = config;
        this.secret = secret;
        this.directory = directory;
        try {
            server.setReuseAddress(true);
            server.bind(new InetSocketAddress(config.listen().host(), config.cluster().port()));
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "cannot listen on cluster.discovery_port %d: %s"
                            .formatted(config.cluster().port(), e.getMessage()),
                    e);
        }
        Threads.platform("discovery").start(this::accept);
    }

    private void accept() {
        while (!server.isClosed()) {
            connections.acquireUninterruptibly();
            try {
                var socket = server.accept();
                Threads.virtual("discovery").start(() -> serve(socket));
            } catch (IOException e) {
                connections.release();
                LOG.debug("the discovery port has accepted no connection: {}", e.toString());
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private void serve(Socket socket) {
        var from = socket.getInetAddress().getHostAddress();
        try (socket) {
            var connection = new SignedConnection(socket, secret, false);
            connection.send(answer(connection.receive(Request.class), from));
        } catch (IOException | RuntimeException e) {
            // Bad input may cause anything, and a thread that dies halts the node.
            audit.refused(
                    "discovery",
                    "",
                    from,
                    Objects.requireNonNullElse(e.getMessage(), "it hung up"));
        } finally {
            connections.release();
        }
    }

    private Answer answer(Request request, String from) throws IOException {
        boolean isEmpty = directory.isEmpty();
        var authority = CertificateAuthority.open(config.directory());
        boolean hasAuthority = CertificateAuthority.isIn(config.directory());
        Map<String, String> issued = Map.of();
        if (!isEmpty && !request.publicKey.isEmpty() && authority.hasKeys()) {
            issued =
                    authority.issueForNode(
                            request.name,
                            request.host,
                            Base64.getDecoder().decode(request.publicKey));
            authority.remember(issued);
            Audit.change(
                    null,
                    from,
                    "Join by the shared secret %s %s"
                            .formatted(Audit.quoted(request.name), Audit.quoted(request.host)));
        }
        return new Answer(
                config.name(),
                config.advertise().host(),
                config.advertise().grpcPort(),
                config.cluster().peers().toString(),
                isEmpty,
                hasAuthority,
                issued,
                config.cluster().standbyOf(),
                hasAuthority
                        ? Hashing.sha256()
                                .hashString(authority.keys().certificates(), StandardCharsets.UTF_8)
                                .toString()
                        : "");
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
