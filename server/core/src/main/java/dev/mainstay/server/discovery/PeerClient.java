package dev.mainstay.server.discovery;

import com.google.common.net.HostAndPort;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.config.SecretFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Locale;

/// Asks the discovery ports of other nodes. Thread-safe; every call blocks.
public final class PeerClient {

    private static final int SECRET_CHARS_MIN = 16;
    private static final int CONNECT_MILLIS = 2_000;

    private final NodeConfig config;
    private final HostAndPort self;
    final byte[] secret;

    /// Checks the settings, and reads the secret.
    public PeerClient(NodeConfig config) throws BadConfig, IOException {
        this.config = config;
        self =
                HostAndPort.fromParts(
                        config.advertise().host().toLowerCase(Locale.ROOT),
                        config.cluster().port());
        if (!config.cluster().peers().contains(self)) {
            throw new BadConfig(
                    "cluster.peers is %s, and lacks this node, %s"
                            .formatted(config.cluster().peers(), self));
        }
        var file = config.cluster().secretFile();
        if (file == null) {
            throw new BadConfig("cluster.peers needs cluster.secret_file");
        }
        secret = SecretFile.read(file, SECRET_CHARS_MIN).secret();
    }

    /// Returns this node's entry in `cluster.peers`.
    public HostAndPort self() {
        return self;
    }

    public String grpcAddress(HostAndPort peer) throws IOException {
        return ask(peer, "").grpcAddress();
    }

    DiscoveryPort.Answer ask(HostAndPort peer, String publicKey) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.getHost(), peer.getPort()), CONNECT_MILLIS);
            var connection = new SignedConnection(socket, secret, true);
            connection.send(
                    new DiscoveryPort.Request(config.name(), config.advertise().host(), publicKey));
            var answer = connection.receive(DiscoveryPort.Answer.class);
            // After addresses have changed, an outdated name may lead to another node.
            if (!answer.host().equalsIgnoreCase(peer.getHost())) {
                throw new IOException(answer.host() + " has answered in its place");
            }
            // Two sites may use the same names.
            if (answer.name().equals(config.name()) && config.cluster().peers().contains(peer)) {
                throw new IOException("it has the same node.name as this node");
            }
            return answer;
        }
    }
}
